apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdCluster
metadata:
  name: restore-store
spec:
  version: 3.7.3
  storage:
    size: 8Gi
  bootstrap:
    restore: {storeName: main, at: "2026-01-31T12:00:00Z", clusterName: old, clusterNamespace: prod}
