# want: spec.url is immutable
apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdBackupStore
metadata:
  name: store-url-changes
spec:
  url: s3://bucket/prefix
---
apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdBackupStore
metadata:
  name: store-url-changes
spec:
  url: s3://bucket/other
