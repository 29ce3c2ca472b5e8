# want: spec.etcd.autoCompaction.retention must be a duration of at least 1s
apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdCluster
metadata:
  name: compaction-periodic-number
spec:
  version: 3.7.3
  storage:
    size: 8Gi
  etcd:
    autoCompaction:
      mode: Periodic
      retention: "1000"
