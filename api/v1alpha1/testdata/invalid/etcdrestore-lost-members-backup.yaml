# want: spec.lostMembers is only allowed with source Survivor
apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdRestore
metadata:
  name: etcdrestore-lost-members-backup
spec:
  clusterName: demo
  source: Backup
  backup: {backupName: first}
  lostMembers: [8e9e05c52164694d]
