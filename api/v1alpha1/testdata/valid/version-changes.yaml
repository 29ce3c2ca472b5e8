apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdCluster
metadata:
  name: version-changes
spec:
  version: 3.6.16
  storage:
    size: 8Gi
---
apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdCluster
metadata:
  name: version-changes
spec:
  version: "3.7"
  storage:
    size: 8Gi
