apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdBackupSchedule
metadata:
  name: schedule-least
spec:
  clusterName: demo
  schedule: 30 2 * * *
