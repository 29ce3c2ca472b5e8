# want: spec.drill.interval must be whole minutes
apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdBackupSchedule
metadata:
  name: schedule-drill-interval-seconds
spec:
  clusterName: demo
  schedule: 30 2 * * *
  drill: {interval: 90s}
