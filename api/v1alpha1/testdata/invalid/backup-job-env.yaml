# want: spec.job.env | spec.job.serviceAccountName
apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdBackup
metadata:
  name: backup-job-env
spec:
  clusterName: demo
  storeName: main
  job: {env: [{name: HTTPS_PROXY, value: a}], serviceAccountName: admin}
