apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdBackupSchedule
metadata:
  name: schedule-changes
spec:
  clusterName: demo
  schedule: 30 2 * * *
  storeName: main
---
apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdBackupSchedule
metadata:
  name: schedule-changes
spec:
  clusterName: demo
  schedule: 0 3 * * 0
  storeName: other
  template: {whenExpired: Retain}
  suspend: true
