# want: spec.job
apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdBackupStore
metadata:
  name: store-job-identity
spec:
  url: s3://bucket/prefix
  job: {metadata: {annotations: {iam.amazonaws.com/role: admin}}}
