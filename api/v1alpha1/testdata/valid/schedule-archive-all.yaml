apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdBackupSchedule
metadata:
  name: schedule-archive-all
spec:
  clusterName: demo
  schedule: 30 2 * * *
  archive: {interval: 1m, keepFor: 365d}
