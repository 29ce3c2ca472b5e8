apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdCluster
metadata:
  name: auth-mode-changes
spec:
  version: 3.7.3
  storage:
    size: 8Gi
  auth: {mode: Enabled, sharedClient: Denied}
---
apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdCluster
metadata:
  name: auth-mode-changes
spec:
  version: 3.7.3
  storage:
    size: 8Gi
  auth: {mode: Unmanaged}
