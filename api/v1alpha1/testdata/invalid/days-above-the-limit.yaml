# want: spec.quorumLoss.after must be between 10s and 240h
apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdCluster
metadata:
  name: days-above-the-limit
spec:
  version: 3.7.3
  storage:
    size: 8Gi
  quorumLoss:
    after: 10d1s
