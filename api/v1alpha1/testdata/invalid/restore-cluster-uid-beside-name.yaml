# want: require store
apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdCluster
metadata:
  name: restore-cluster-uid-beside-name
spec:
  version: 3.7.3
  storage:
    size: 8Gi
  bootstrap:
    restore: {backupName: nightly, clusterUID: 0a1b2c3d-0000-4000-8000-000000000001}
