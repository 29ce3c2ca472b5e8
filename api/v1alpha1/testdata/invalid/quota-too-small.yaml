# want: spec.etcd.quotaBackend must be between 16Mi and 128Gi
apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdCluster
metadata:
  name: quota-too-small
spec:
  version: 3.7.3
  storage:
    size: 8Gi
  etcd:
    quotaBackend: 1Mi
