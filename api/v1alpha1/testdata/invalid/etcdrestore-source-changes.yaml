# want: spec.clusterName and spec.source are immutable
apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdRestore
metadata:
  name: etcdrestore-source-changes
spec:
  clusterName: demo
  source: Backup
  backup: {backupName: first}
---
apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdRestore
metadata:
  name: etcdrestore-source-changes
spec:
  clusterName: demo
  source: Survivor
