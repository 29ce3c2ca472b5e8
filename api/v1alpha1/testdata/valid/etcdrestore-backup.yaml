apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdRestore
metadata:
  name: etcdrestore-backup
spec:
  clusterName: demo
  source: Backup
  backup: {backupName: first}
