# want: spec.etcd.quotaBackend must be between 16Mi and 128Gi
apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdCluster
metadata:
  name: quota-integer-too-large
spec:
  version: 3.7.3
  storage:
    size: 8Gi
  etcd:
    quotaBackend: 137438953473
