apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdCluster
metadata:
  name: etcd-3-5-experimental
spec:
  version: 3.5.35
  storage:
    size: 8Gi
  etcd:
    extraConfig:
      experimental-bootstrap-defrag-threshold-megabytes: "100"
      log-level: debug
---
apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdCluster
metadata:
  name: etcd-3-5-experimental
spec:
  version: "3.5"
  storage:
    size: 8Gi
  etcd:
    extraConfig:
      experimental-bootstrap-defrag-threshold-megabytes: "100"
      log-level: debug
