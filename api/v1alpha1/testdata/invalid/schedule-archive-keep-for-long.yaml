# want: spec.archive.keepFor must be between 1m and 365d
apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdBackupSchedule
metadata:
  name: schedule-archive-keep-for-long
spec:
  clusterName: demo
  schedule: 30 2 * * *
  archive: {keepFor: 366d}
