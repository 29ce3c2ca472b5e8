# want: spec.limits.requestsPerSecond | less than or equal to 1000000
apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdUser
metadata:
  name: user-limits-requests-too-many
spec:
  clusterName: demo
  admin: true
  limits: {requestsPerSecond: 1000001}
