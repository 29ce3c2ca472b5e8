# want: spec.username cannot be CLUSTER-client
apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdUser
metadata:
  name: user-name-shared-client
spec:
  clusterName: demo
  admin: true
  credentials: Password
  username: demo-client
