apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdCluster
metadata:
  name: bootstrap-vanishes
spec:
  version: 3.7.3
  storage:
    size: 8Gi
  bootstrap: {restore: {backupName: nightly}}
---
apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdCluster
metadata:
  name: bootstrap-vanishes
spec:
  version: 3.7.3
  storage:
    size: 8Gi
