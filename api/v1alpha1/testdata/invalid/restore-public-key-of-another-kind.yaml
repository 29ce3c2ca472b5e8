# want: publicKey must be an Ed25519 public key
apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdCluster
metadata:
  name: restore-public-key-of-another-kind
spec:
  replicas: 1
  version: "3.7.3"
  storage: {size: 1Gi}
  bootstrap:
    restore:
      store: {url: s3://bucket}
      publicKey: age1qqqq
