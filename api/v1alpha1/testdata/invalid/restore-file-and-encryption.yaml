# want: file is a plain snapshot
apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdCluster
metadata:
  name: restore-file-and-encryption
spec:
  version: 3.7.3
  storage:
    size: 8Gi
  bootstrap:
    restore: {store: {url: "s3://bucket"}, file: a, encryption: {secretName: keys}}
