# want: spec.limits.readBytesPerSecond must be between 1Ki and 1Gi
apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdUser
metadata:
  name: user-limits-reads-too-many
spec:
  clusterName: demo
  admin: true
  limits: {readBytesPerSecond: 2Gi}
