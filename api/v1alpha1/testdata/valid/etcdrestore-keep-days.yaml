apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdRestore
metadata:
  name: etcdrestore-keep-days
spec:
  clusterName: demo
  source: Backup
  backup: {backupName: first}
  keepOldFor: 7d
