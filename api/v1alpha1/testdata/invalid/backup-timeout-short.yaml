# want: spec.timeout | timeout must be between 1m and 240h
apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdBackup
metadata:
  name: backup-timeout-short
spec:
  clusterName: demo
  storeName: main
  timeout: 10s
