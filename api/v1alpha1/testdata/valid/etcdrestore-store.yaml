apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdRestore
metadata:
  name: etcdrestore-store
spec:
  clusterName: demo
  source: Backup
  backup:
    storeName: main
    exclude: [c01, nightly.0a1b2c3d-0000-4000-8000-000000000001]
    at: "2026-01-31T12:00:00Z"
  keepOldFor: 72h
  dryRun: true
