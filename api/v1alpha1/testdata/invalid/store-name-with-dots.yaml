# want: must not contain dots
apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdBackupStore
metadata:
  name: main.store
spec:
  url: s3://bucket/prefix
