# want: must be an Ed25519 public key
apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdBackupStore
metadata:
  name: store-public-key-of-another-kind
spec:
  url: s3://bucket/prefix
  readOnly: true
  trustedPublicKeys: [age1qqqq]
