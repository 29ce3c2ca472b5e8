# want: at must be a time in the years 2000 to 2999
apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdCluster
metadata:
  name: restore-at-zero
spec:
  version: 3.7.3
  storage:
    size: 8Gi
  bootstrap:
    restore: {storeName: main, at: "0001-01-01T00:00:00Z"}
