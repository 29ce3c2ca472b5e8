apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdCluster
metadata:
  name: bootstrap-appears
spec:
  version: 3.7.3
  storage:
    size: 8Gi
---
apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdCluster
metadata:
  name: bootstrap-appears
spec:
  version: 3.7.3
  storage:
    size: 8Gi
  bootstrap: {restore: {backupName: nightly}}
