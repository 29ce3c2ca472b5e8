apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdBackupSchedule
metadata:
  name: schedule-keep-within-days
spec:
  clusterName: demo
  schedule: 30 2 * * *
  retention: {keepWithin: 7d}
