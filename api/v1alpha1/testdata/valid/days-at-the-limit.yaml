apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdCluster
metadata:
  name: days-at-the-limit
spec:
  version: 3.7.3
  storage:
    size: 8Gi
  quorumLoss:
    after: 9d24h
  tls: {validity: 2d, renewBefore: 47h}
  etcd: {autoCompaction: {retention: 7d}}
