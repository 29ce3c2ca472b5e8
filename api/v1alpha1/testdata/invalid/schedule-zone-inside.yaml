# want: spec.schedule must have five cron fields | correct it
apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdBackupSchedule
metadata:
  name: schedule-zone-inside
spec:
  clusterName: demo
  schedule: CRON_TZ=UTC 30 2 * * *
