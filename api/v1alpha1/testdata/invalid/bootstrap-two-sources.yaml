# want: spec.bootstrap must have either restore or from
apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdCluster
metadata:
  name: bootstrap-two-sources
spec:
  version: 3.7.3
  storage:
    size: 8Gi
  bootstrap:
    restore: {backupName: nightly}
    from: {secretName: old-etcd}
