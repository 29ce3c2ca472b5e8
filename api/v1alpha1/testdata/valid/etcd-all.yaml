apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdCluster
metadata:
  name: etcd-all
spec:
  version: 3.7.3
  storage:
    size: 8Gi
  etcd:
    quotaBackend: 4Gi
    autoCompaction:
      mode: Revision
      retention: "10000"
    snapshotCount: 5000
    heartbeatInterval: 200ms
    electionTimeout: 1.5s
    maxRequestBytes: 2Mi
    extraConfig:
      max-txn-ops: "256"
      metrics: extensive
      feature-gates: CompactHashCheck=true
