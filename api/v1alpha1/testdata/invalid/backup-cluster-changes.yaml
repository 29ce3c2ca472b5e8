# want: spec.clusterName and spec.storeName are immutable
apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdBackup
metadata:
  name: backup-cluster-changes
spec:
  clusterName: demo
  storeName: main
---
apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdBackup
metadata:
  name: backup-cluster-changes
spec:
  clusterName: other
  storeName: main
