# want: spec.etcd.autoCompaction.mode | "Periodic", "Revision"
apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdCluster
metadata:
  name: compaction-unknown-mode
spec:
  version: 3.7.3
  storage:
    size: 8Gi
  etcd:
    autoCompaction:
      mode: hourly
      retention: 1h
