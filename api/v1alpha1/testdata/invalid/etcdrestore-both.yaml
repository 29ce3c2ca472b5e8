# want: specify exactly one of backupName and store
apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdRestore
metadata:
  name: etcdrestore-both
spec:
  clusterName: demo
  source: backup
  backup: {backupName: first, store: {url: s3://b/p}}
