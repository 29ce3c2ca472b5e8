# want: spec.jitter must be between 1s and 24h
apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdBackupSchedule
metadata:
  name: schedule-jitter-long
spec:
  clusterName: demo
  schedule: 30 2 * * *
  jitter: 25h
