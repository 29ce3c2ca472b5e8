apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdCluster
metadata:
  name: storage-size-set-back
spec:
  version: 3.7.3
  storage:
    size: 10Gi
---
apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdCluster
metadata:
  name: storage-size-set-back
spec:
  version: 3.7.3
  storage:
    size: 9Gi
