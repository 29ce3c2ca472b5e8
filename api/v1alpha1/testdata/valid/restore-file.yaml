apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdCluster
metadata:
  name: restore-file
spec:
  version: 3.7.3
  storage:
    size: 8Gi
  bootstrap:
    restore: {storeName: main, file: by-hand/snapshot.db}
