apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdBackup
metadata:
  name: backup-deletion-policy-changes
spec:
  clusterName: demo
  storeName: main
  deletionPolicy: Delete
---
apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdBackup
metadata:
  name: backup-deletion-policy-changes
spec:
  clusterName: demo
  storeName: main
