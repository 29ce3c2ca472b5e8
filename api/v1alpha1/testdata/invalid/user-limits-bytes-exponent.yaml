# want: spec.limits.writtenBytesPerSecond must be a whole number of bytes
apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdUser
metadata:
  name: user-limits-bytes-exponent
spec:
  clusterName: demo
  admin: true
  limits: {writtenBytesPerSecond: "1e-999999999"}
