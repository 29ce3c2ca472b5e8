apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdCluster
metadata:
  name: restore-at-fraction
spec:
  version: 3.7.3
  storage:
    size: 8Gi
  bootstrap:
    restore: {storeName: main, exclude: [7-9.20260131T120001.250Z.1-1.u1.seg], at: "2026-01-31T12:00:00.25Z"}
