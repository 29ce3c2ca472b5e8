# want: spec.archive.interval must be between 1s and 1m
apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdBackupSchedule
metadata:
  name: schedule-archive-interval-zero
spec:
  clusterName: demo
  schedule: 30 2 * * *
  archive: {interval: 0s}
