# want: spec.job.metadata.labels must not set job-name
apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdBackup
metadata:
  name: backup-job-label-own
spec:
  clusterName: demo
  storeName: main
  job: {metadata: {labels: {job-name: a}}}
