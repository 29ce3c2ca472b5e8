# want: file, at and revision are mutually exclusive
apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdCluster
metadata:
  name: restore-file-and-at
spec:
  version: 3.7.3
  storage:
    size: 8Gi
  bootstrap:
    restore: {storeName: main, file: a, at: "2026-01-31T12:00:00Z"}
