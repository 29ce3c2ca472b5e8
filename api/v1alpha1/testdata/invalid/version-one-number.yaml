# want: spec.version must be major.minor
apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdCluster
metadata:
  name: version-one-number
spec:
  version: "3"
  storage:
    size: 8Gi
