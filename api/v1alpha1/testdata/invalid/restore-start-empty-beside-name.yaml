# want: StartEmpty cannot be combined with backupName
apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdCluster
metadata:
  name: restore-start-empty-beside-name
spec:
  version: 3.7.3
  storage:
    size: 8Gi
  bootstrap:
    restore: {backupName: nightly}
    ifNoBackup: StartEmpty
