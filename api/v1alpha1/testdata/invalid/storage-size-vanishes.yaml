# want: spec.storage.size: Required value
apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdCluster
metadata:
  name: storage-size-vanishes
spec:
  version: 3.7.3
  storage:
    size: 8Gi
---
apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdCluster
metadata:
  name: storage-size-vanishes
spec:
  version: 3.7.3
  storage:
    whenDeleted: Delete
