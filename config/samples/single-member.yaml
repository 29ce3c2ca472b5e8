# One member, for a laptop. It survives no loss and pauses on every restart.
apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdCluster
metadata:
  name: single
spec:
  replicas: 1
  version: "3.7"
  storage:
    size: 1Gi
