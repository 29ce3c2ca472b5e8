apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdRestore
metadata:
  name: etcdrestore-job-changes
spec:
  clusterName: demo
  source: Backup
  backup: {backupName: a}
---
apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdRestore
metadata:
  name: etcdrestore-job-changes
spec:
  clusterName: demo
  source: Backup
  backup: {backupName: a}
  job: {priorityClassName: backups}
