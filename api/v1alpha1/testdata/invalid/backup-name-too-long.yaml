# want: metadata.name must be at most 52 characters
apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdBackup
metadata:
  name: bbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbb
spec:
  clusterName: demo
  storeName: main
