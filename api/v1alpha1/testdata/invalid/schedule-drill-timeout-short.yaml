# want: spec.drill.timeout must be between 1m and 240h
apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdBackupSchedule
metadata:
  name: schedule-drill-timeout-short
spec:
  clusterName: demo
  schedule: 30 2 * * *
  drill: {timeout: 30s}
