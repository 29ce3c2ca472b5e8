# want: spec.limits.requestsPerSecond | greater than or equal to 1
apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdUser
metadata:
  name: user-limits-requests-zero
spec:
  clusterName: demo
  admin: true
  limits: {requestsPerSecond: 0}
