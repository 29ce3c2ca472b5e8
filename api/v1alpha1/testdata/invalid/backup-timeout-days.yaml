# want: spec.timeout
apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdBackup
metadata:
  name: backup-timeout-days
spec:
  clusterName: demo
  storeName: main
  timeout: 3 days
