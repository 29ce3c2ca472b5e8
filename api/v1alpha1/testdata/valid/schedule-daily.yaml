apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdBackupSchedule
metadata:
  name: schedule-daily
spec:
  clusterName: demo
  schedule: "@daily"
