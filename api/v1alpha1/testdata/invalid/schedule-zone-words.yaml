# want: spec.timeZone must be an IANA name | omit it for UTC
apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdBackupSchedule
metadata:
  name: schedule-zone-words
spec:
  clusterName: demo
  schedule: 30 2 * * *
  timeZone: Central Europe
