# want: spec.drill.replicas must be 1, 3, 5, 7 or 9
apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdBackupSchedule
metadata:
  name: schedule-drill-replicas-even
spec:
  clusterName: demo
  schedule: 30 2 * * *
  drill: {replicas: 2}
