apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdBackup
metadata:
  name: backup-when-expired-changes
spec:
  clusterName: demo
  storeName: main
  whenExpired: Delete
---
apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdBackup
metadata:
  name: backup-when-expired-changes
spec:
  clusterName: demo
  storeName: main
