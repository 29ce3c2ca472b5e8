# want: spec.etcd.maxRequestBytes must be between 64Ki and 64Mi
apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdCluster
metadata:
  name: request-too-large
spec:
  version: 3.7.3
  storage:
    size: 8Gi
  etcd:
    maxRequestBytes: 65Mi
