# want: remove them when you use backupName
apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdRestore
metadata:
  name: etcdrestore-both
spec:
  clusterName: demo
  source: Backup
  backup: {backupName: first, storeName: main}
