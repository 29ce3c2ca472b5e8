apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdCluster
metadata:
  name: tls-empty-vanishes
spec:
  version: 3.7.3
  storage:
    size: 8Gi
  tls: {}
---
apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdCluster
metadata:
  name: tls-empty-vanishes
spec:
  version: 3.7.3
  storage:
    size: 8Gi
