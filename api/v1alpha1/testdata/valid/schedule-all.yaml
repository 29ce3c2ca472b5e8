apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdBackupSchedule
metadata:
  name: schedule-all
spec:
  clusterName: demo
  schedule: 30 2 * * *
  timeZone: Europe/Berlin
  suspend: true
  immediate: true
  jitter: 10m
  startingDeadline: 2h30m
  retention:
    keepLast: 3
    keepWithin: 72h
    hourly: 24
    daily: 7
    weekly: 5
    monthly: 12
    yearly: 10
    keepFailed: 1
    keepFailedWithin: 168h
  storeName: main
  template:
    compression: None
    verification: Restore
    deletionPolicy: Retain
    deadline: 2h
    job: {securityContext: {}}
