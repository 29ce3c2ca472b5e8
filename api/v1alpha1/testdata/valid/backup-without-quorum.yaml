apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdBackup
metadata:
  name: backup-without-quorum
spec:
  clusterName: demo
  storeName: main
---
apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdBackup
metadata:
  name: backup-without-quorum
spec:
  clusterName: demo
  storeName: main
  withoutQuorum: true
