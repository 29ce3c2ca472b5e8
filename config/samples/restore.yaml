# A new cluster with what the EtcdBackup demo-first has. It may have any size.
apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdCluster
metadata:
  name: demo-restored
spec:
  replicas: 1
  version: "3.7"
  storage:
    size: 1Gi
    whenDeleted: Delete
  bootstrap:
    restore:
      backupName: demo-first
