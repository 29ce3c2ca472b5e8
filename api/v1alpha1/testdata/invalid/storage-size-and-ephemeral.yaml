# want: spec.storage.size and spec.storage.ephemeral are mutually exclusive
apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdCluster
metadata:
  name: storage-size-and-ephemeral
spec:
  version: 3.7.3
  storage:
    size: 8Gi
    ephemeral: {}
