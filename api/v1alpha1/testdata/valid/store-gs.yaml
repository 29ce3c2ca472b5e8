apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdBackupStore
metadata:
  name: store-gs
spec:
  url: gs://bucket
  secretName: gcs
