# want: set exactly one
apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdBackup
metadata:
  name: backup-external-and-cluster
spec:
  external: {endpoints: ["https://10.0.0.1:2379"], secretName: kube}
  clusterName: demo
  storeName: main
