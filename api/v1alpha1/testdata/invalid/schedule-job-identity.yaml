# want: must not set iam.amazonaws.com/role
apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdBackupSchedule
metadata:
  name: schedule-job-identity
spec:
  clusterName: demo
  schedule: "@daily"
  template: {job: {metadata: {annotations: {iam.amazonaws.com/role: admin}}}}
