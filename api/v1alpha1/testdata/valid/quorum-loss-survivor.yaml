apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdCluster
metadata:
  name: quorum-loss-survivor
spec:
  version: 3.7.3
  storage:
    size: 8Gi
  quorumLoss:
    policy: Survivor
    after: 10m
