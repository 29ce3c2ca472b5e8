# want: needs spec.external.verifyWith
apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdBackup
metadata:
  name: backup-external-verification
spec:
  external: {endpoints: ["https://10.0.0.1:2379"], secretName: kube}
  verification: Restore
  storeName: main
