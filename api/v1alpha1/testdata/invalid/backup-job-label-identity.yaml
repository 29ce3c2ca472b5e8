# want: must not set azure.workload.identity/use | spec.jobs.metadata
apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdBackup
metadata:
  name: backup-job-label-identity
spec:
  clusterName: demo
  storeName: main
  job: {metadata: {labels: {azure.workload.identity/use: "true"}}}
