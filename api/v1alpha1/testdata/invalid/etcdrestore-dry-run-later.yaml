# want: spec.dryRun cannot be set later
apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdRestore
metadata:
  name: etcdrestore-dry-run-later
spec:
  clusterName: demo
  source: Backup
  backup: {backupName: first}
---
apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdRestore
metadata:
  name: etcdrestore-dry-run-later
spec:
  clusterName: demo
  source: Backup
  backup: {backupName: first}
  dryRun: true
