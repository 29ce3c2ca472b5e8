apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdBackupSchedule
metadata:
  name: schedule-drill-all
spec:
  clusterName: demo
  schedule: 30 2 * * *
  drill: {schedule: 0 4 * * 0, replicas: 3, storage: {size: 8Gi, storageClassName: fast}, timeout: 30m}
