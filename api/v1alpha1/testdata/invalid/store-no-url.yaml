# want: spec.url: Required
apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdBackupStore
metadata:
  name: store-no-url
spec:
  secretName: s3
