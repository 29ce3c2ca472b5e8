# want: needs a store to read
apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdCluster
metadata:
  name: restore-nothing
spec:
  version: 3.7.3
  storage:
    size: 8Gi
  bootstrap:
    restore: {}
