# want: spec.drill.interval and spec.drill.schedule are mutually exclusive
apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdBackupSchedule
metadata:
  name: schedule-drill-both
spec:
  clusterName: demo
  schedule: 30 2 * * *
  drill: {interval: 24h, schedule: 0 4 * * 0}
