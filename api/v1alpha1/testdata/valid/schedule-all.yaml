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
    keepHourly: 24
    keepDaily: 7
    keepWeekly: 5
    keepMonthly: 12
    keepYearly: 10
    keepFailed: 1
    keepFailedWithin: 168h
  storeName: main
  template:
    compression: None
    verification: Restore
    whenExpired: Retain
    timeout: 2h
    job: {securityContext: {}}
