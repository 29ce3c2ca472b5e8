# want: spec.bootstrap.restore.file
apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdCluster
metadata:
  name: restore-file-absolute
spec:
  version: 3.7.3
  storage:
    size: 8Gi
  bootstrap:
    restore: {storeName: main, file: /etc/passwd}
