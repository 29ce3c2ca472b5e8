# want: metadata.name must not contain dots
apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdBackup
metadata:
  name: a.b
spec:
  clusterName: demo
  storeName: main
