# want: must not set aadpodidbinding
apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdRestore
metadata:
  name: etcdrestore-job-identity
spec:
  clusterName: demo
  source: Backup
  backup: {backupName: a}
  job: {metadata: {labels: {aadpodidbinding: admin}}}
