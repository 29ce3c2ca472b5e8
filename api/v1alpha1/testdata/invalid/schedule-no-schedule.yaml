# want: spec.schedule: Required
apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdBackupSchedule
metadata:
  name: schedule-no-schedule
spec:
  clusterName: demo
