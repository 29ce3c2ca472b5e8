# want: keepOldFor must be at most 8760h
apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdRestore
metadata:
  name: etcdrestore-keep-long
spec:
  clusterName: demo
  source: Backup
  backup: {backupName: first}
  keepOldFor: 9000h
