# want: spec.quorumLoss.after must be between 10s and 240h
apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdCluster
metadata:
  name: quorum-loss-after-short
spec:
  version: 3.7.3
  storage:
    size: 8Gi
  quorumLoss:
    policy: Survivor
    after: 9s
