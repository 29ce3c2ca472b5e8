apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdRestore
metadata:
  name: etcdrestore-dry-run-taken-back
spec:
  clusterName: demo
  source: Backup
  backup: {backupName: first}
  dryRun: true
---
apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdRestore
metadata:
  name: etcdrestore-dry-run-taken-back
spec:
  clusterName: demo
  source: Backup
  backup: {backupName: first}
  dryRun: false
