# want: spec.retention.keepLast | greater than or equal to 1
apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdBackupSchedule
metadata:
  name: schedule-keep-none
spec:
  clusterName: demo
  schedule: 30 2 * * *
  retention: {keepLast: 0}
