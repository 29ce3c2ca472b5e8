# want: spec.etcd.quotaBackend must be between 16Mi and 128Gi
apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdCluster
metadata:
  name: quota-too-large
spec:
  version: 3.7.3
  storage:
    size: 300Gi
  etcd:
    quotaBackend: 129Gi
