# want: metadata.name must be at most 52 characters
apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdBackupSchedule
metadata:
  name: bbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbb
spec:
  clusterName: demo
  schedule: 30 2 * * *
