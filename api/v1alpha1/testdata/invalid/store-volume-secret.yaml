# want: spec.secretName has no effect on volume://
apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdBackupStore
metadata:
  name: store-volume-secret
spec:
  url: volume://claim
  secretName: keys
