# want: spec.limits.space must be between 1Mi and 128Gi
apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdUser
metadata:
  name: user-limits-space-too-small
spec:
  clusterName: demo
  admin: true
  limits: {space: 100}
