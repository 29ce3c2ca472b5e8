apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdCluster
metadata:
  name: maintenance-all
spec:
  version: 3.7.3
  storage:
    size: 8Gi
  maintenance:
    compaction: {policy: Never}
    defragmentation:
      policy: WhenNeeded
      freePercent: 30
      minFree: 256Mi
      schedule: 0,30 1-4/2 * * 0-6
      maxPause: 2m
