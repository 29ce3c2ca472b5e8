# want: spec.drill.schedule must have five cron fields
apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdBackupSchedule
metadata:
  name: schedule-drill-schedule-fields
spec:
  clusterName: demo
  schedule: 30 2 * * *
  drill: {schedule: 0 4 * *}
