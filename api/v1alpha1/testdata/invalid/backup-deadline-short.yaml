# want: spec.deadline | deadline must be between 1m and 240h
apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdBackup
metadata:
  name: backup-deadline-short
spec:
  clusterName: demo
  storeName: main
  deadline: 10s
