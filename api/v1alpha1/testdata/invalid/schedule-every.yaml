# want: spec.schedule must have five cron fields | correct it
apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdBackupSchedule
metadata:
  name: schedule-every
spec:
  clusterName: demo
  schedule: "@every 1h"
