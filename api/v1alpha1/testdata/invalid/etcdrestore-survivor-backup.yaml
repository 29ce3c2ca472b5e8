# want: spec.backup is required with source Backup
apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdRestore
metadata:
  name: etcdrestore-survivor-backup
spec:
  clusterName: demo
  source: Survivor
  backup: {backupName: first}
