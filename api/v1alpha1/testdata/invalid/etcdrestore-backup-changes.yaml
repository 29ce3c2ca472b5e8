# want: spec.backup is immutable
apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdRestore
metadata:
  name: etcdrestore-backup-changes
spec:
  clusterName: demo
  source: Backup
  backup: {backupName: first}
---
apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdRestore
metadata:
  name: etcdrestore-backup-changes
spec:
  clusterName: demo
  source: Backup
  backup: {backupName: second}
