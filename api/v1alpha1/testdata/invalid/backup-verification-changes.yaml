# want: spec.compression and spec.verification are immutable
apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdBackup
metadata:
  name: backup-verification-changes
spec:
  clusterName: demo
  storeName: main
---
apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdBackup
metadata:
  name: backup-verification-changes
spec:
  clusterName: demo
  storeName: main
  verification: Restore
