# want: spec.verification
apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdBackup
metadata:
  name: backup-verification-unknown
spec:
  clusterName: demo
  storeName: main
  verification: Checksum
