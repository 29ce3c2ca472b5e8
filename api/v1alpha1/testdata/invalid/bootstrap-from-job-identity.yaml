# want: must not set azure.workload.identity/use | spec.jobs.metadata
apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdCluster
metadata:
  name: bootstrap-from-job-identity
spec:
  version: 3.7.3
  storage:
    size: 8Gi
  bootstrap:
    from:
      secretName: old-etcd
    job: {metadata: {labels: {azure.workload.identity/use: "true"}}}
