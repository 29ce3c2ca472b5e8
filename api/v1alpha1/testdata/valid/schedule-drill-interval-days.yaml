apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdBackupSchedule
metadata:
  name: schedule-drill-interval-days
spec:
  clusterName: demo
  schedule: 30 2 * * *
  drill: {interval: 7d}
