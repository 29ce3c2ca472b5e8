# want: spec.maxBytesPerSecond
apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdBackup
metadata:
  name: backup-pace-fraction
spec:
  clusterName: demo
  storeName: main
  maxBytesPerSecond: 1.5Mi
