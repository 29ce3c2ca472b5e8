# want: spec.startingDeadline must be between 1m and 8760h
apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdBackupSchedule
metadata:
  name: schedule-starting-deadline-short
spec:
  clusterName: demo
  schedule: 30 2 * * *
  startingDeadline: 10s
