# want: spec.limits.writtenBytesPerSecond must be between 1Ki and 1Gi
apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdUser
metadata:
  name: user-limits-bytes-too-many
spec:
  clusterName: demo
  admin: true
  limits: {writtenBytesPerSecond: 1025Mi}
