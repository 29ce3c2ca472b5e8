apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdBackupSchedule
metadata:
  name: schedule-drill-interval
spec:
  clusterName: demo
  schedule: 30 2 * * *
  drill: {interval: 24h30m}
