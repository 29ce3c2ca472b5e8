# want: spec.bootstrap.restore.at
apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdCluster
metadata:
  name: restore-at-no-such-day
spec:
  version: 3.7.3
  storage:
    size: 8Gi
  bootstrap:
    restore: {storeName: main, at: "2026-02-30T12:00:00Z"}
