# want: spec.timeZone must be an IANA name
apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdBackupSchedule
metadata:
  name: schedule-zone-local
spec:
  clusterName: demo
  schedule: 30 2 * * *
  timeZone: Local
