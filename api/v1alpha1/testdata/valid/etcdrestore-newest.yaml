apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdRestore
metadata:
  name: etcdrestore-newest
spec:
  clusterName: demo
  source: Backup
  backup: {}
