# want: set exactly one of spec.clusterName and spec.external
apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdBackup
metadata:
  name: backup-no-cluster
spec:
  storeName: main
