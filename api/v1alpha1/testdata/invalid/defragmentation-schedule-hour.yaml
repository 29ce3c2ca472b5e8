# want: spec.maintenance.defragmentation.schedule must have five numeric cron fields | correct it
apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdCluster
metadata:
  name: defragmentation-schedule-hour
spec:
  version: 3.7.3
  storage:
    size: 8Gi
  maintenance:
    defragmentation:
      schedule: 30 24 * * *
