# want: spec.drill.storage.size must be at least 1Gi
apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdBackupSchedule
metadata:
  name: schedule-drill-size-small
spec:
  clusterName: demo
  schedule: 30 2 * * *
  drill: {storage: {size: 512Mi}}
