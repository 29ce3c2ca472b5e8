# want: spec.deadline
apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdBackup
metadata:
  name: backup-deadline-days
spec:
  clusterName: demo
  storeName: main
  deadline: 3 days
