# Three members over mutual TLS, on volumes of the default StorageClass.
apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdCluster
metadata:
  name: demo
spec:
  replicas: 3
  version: "3.7"
  storage:
    size: 1Gi
