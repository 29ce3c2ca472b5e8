# want: spec.version must be major.minor or major.minor.patch | without a leading v
apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdCluster
metadata:
  name: version-with-v
spec:
  version: v3.7.3
  storage:
    size: 8Gi
