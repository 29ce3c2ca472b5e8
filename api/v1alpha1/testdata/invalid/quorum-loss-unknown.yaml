# want: Manual | Survivor
apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdCluster
metadata:
  name: quorum-loss-unknown
spec:
  version: 3.7.3
  storage:
    size: 8Gi
  quorumLoss:
    policy: Wipe
