# want: spec.clusterName and spec.storeName are immutable
apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdBackup
metadata:
  name: backup-store-changes
spec:
  clusterName: demo
  storeName: main
---
apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdBackup
metadata:
  name: backup-store-changes
spec:
  clusterName: demo
  storeName: other
