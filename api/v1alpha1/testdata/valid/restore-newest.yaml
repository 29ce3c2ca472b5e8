apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdCluster
metadata:
  name: restore-newest
spec:
  version: 3.7.3
  storage: {size: 8Gi}
  storeName: main
  bootstrap:
    restore: {}
    ifNoBackup: StartEmpty
