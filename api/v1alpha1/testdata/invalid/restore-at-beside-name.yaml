# want: are mutually exclusive
apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdCluster
metadata:
  name: restore-at-beside-name
spec:
  version: 3.7.3
  storage:
    size: 8Gi
  bootstrap:
    restore: {backupName: nightly, at: "2026-01-31T12:00:00Z"}
