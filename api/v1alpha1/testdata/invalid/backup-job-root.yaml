# want: must not ask for root
apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdBackup
metadata:
  name: backup-job-root
spec:
  clusterName: demo
  storeName: main
  job: {securityContext: {runAsUser: 0}}
