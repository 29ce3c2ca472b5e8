# want: spec.external.endpoints[0]
apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdBackup
metadata:
  name: backup-external-socket
spec:
  external: {endpoints: ["unix://10.0.0.1:2379"], secretName: kube}
  storeName: main
