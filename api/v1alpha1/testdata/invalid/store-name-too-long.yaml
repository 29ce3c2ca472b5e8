# want: at most 52 characters
apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdBackupStore
metadata:
  name: sssssssssssssssssssssssssssssssssssssssssssssssssssss
spec:
  url: s3://bucket/prefix
