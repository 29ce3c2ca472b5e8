# want: spec.retention.keepFailedWithin must be between 1m and 87600h
apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdBackupSchedule
metadata:
  name: schedule-keep-failed-within-long
spec:
  clusterName: demo
  schedule: 30 2 * * *
  retention: {keepFailedWithin: 90000h}
