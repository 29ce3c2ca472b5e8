apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdBackupSchedule
metadata:
  name: schedule-archive-disabled
spec:
  clusterName: demo
  schedule: 30 2 * * *
  archive: {disabled: true}
