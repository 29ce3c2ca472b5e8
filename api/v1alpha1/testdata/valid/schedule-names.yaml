apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdBackupSchedule
metadata:
  name: schedule-names
spec:
  clusterName: demo
  schedule: 0,30 */6 1-15 JAN-JUN mon-fri
  timeZone: America/Argentina/Buenos_Aires
