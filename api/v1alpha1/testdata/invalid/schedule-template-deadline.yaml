# want: spec.template.deadline | deadline must be between 1m and 240h
apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdBackupSchedule
metadata:
  name: schedule-template-deadline
spec:
  clusterName: demo
  schedule: 30 2 * * *
  template: {deadline: 10s}
