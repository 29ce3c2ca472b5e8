# want: metadata.name must not contain dots
apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdBackupSchedule
metadata:
  name: schedule.with.dots
spec:
  clusterName: demo
  schedule: 30 2 * * *
