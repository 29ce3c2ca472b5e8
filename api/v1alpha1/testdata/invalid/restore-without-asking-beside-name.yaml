# want: StartEmpty cannot be combined with backupName
apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdCluster
metadata:
  name: restore-without-asking-beside-name
spec:
  version: 3.7.3
  storage:
    size: 8Gi
  bootstrap:
    restore: {backupName: nightly}
    ifNoBackup: StartEmptyWithoutAsking
