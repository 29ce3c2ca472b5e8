# want: spec.etcd.autoCompaction.retention must be a number of revisions such as 10000
apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdCluster
metadata:
  name: compaction-revision-duration
spec:
  version: 3.7.3
  storage:
    size: 8Gi
  etcd:
    autoCompaction:
      mode: Revision
      retention: 1h
