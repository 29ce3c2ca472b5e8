# want: spec.clusterName is immutable | create another EtcdBackupSchedule
apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdBackupSchedule
metadata:
  name: schedule-cluster-changes
spec:
  clusterName: demo
  schedule: 30 2 * * *
  storeName: main
---
apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdBackupSchedule
metadata:
  name: schedule-cluster-changes
spec:
  clusterName: other
  schedule: 30 2 * * *
  storeName: main
