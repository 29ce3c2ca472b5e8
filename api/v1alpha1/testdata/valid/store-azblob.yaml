apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdBackupStore
metadata:
  name: store-azblob
spec:
  url: azblob://container/x
  secretName: azure
