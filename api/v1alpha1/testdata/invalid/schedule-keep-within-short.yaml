# want: spec.retention.keepWithin must be between 1m and 87600h
apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdBackupSchedule
metadata:
  name: schedule-keep-within-short
spec:
  clusterName: demo
  schedule: 30 2 * * *
  retention: {keepWithin: 1s}
