# want: spec.storeName are immutable
apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdBackup
metadata:
  name: backup-store-appears
spec:
  clusterName: demo
---
apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdBackup
metadata:
  name: backup-store-appears
spec:
  clusterName: demo
  storeName: main
