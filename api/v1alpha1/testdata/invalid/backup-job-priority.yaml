# want: must not be a system class
apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdBackup
metadata:
  name: backup-job-priority
spec:
  clusterName: demo
  storeName: main
  job: {priorityClassName: system-node-critical}
