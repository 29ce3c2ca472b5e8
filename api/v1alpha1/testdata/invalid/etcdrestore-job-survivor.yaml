# want: spec.job is only allowed with source Backup
apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdRestore
metadata:
  name: etcdrestore-job-survivor
spec:
  clusterName: demo
  source: Survivor
  job: {priorityClassName: backups}
