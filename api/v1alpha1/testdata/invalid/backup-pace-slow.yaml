# want: spec.maxBytesPerSecond
apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdBackup
metadata:
  name: backup-pace-slow
spec:
  clusterName: demo
  storeName: main
  maxBytesPerSecond: 100Ki
