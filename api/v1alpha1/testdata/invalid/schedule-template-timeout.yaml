# want: spec.template.timeout | timeout must be between 1m and 240h
apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdBackupSchedule
metadata:
  name: schedule-template-timeout
spec:
  clusterName: demo
  schedule: 30 2 * * *
  template: {timeout: 10s}
