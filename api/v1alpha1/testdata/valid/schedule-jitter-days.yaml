apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdBackupSchedule
metadata:
  name: schedule-jitter-days
spec:
  clusterName: demo
  schedule: 30 2 * * *
  jitter: 1d
