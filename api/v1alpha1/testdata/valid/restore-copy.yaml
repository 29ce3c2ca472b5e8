apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdCluster
metadata:
  name: restore-copy
spec:
  version: 3.7.3
  storage: {size: 8Gi}
  storeName: main
  bootstrap:
    restore: {storeName: production}
    copy: true
