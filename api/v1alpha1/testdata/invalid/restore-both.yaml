# want: remove them when you use backupName
apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdCluster
metadata:
  name: restore-both
spec:
  version: 3.7.3
  storage:
    size: 8Gi
  bootstrap:
    restore: {backupName: nightly, storeName: main}
