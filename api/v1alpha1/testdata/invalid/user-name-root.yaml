# want: spec.username cannot be root
apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdUser
metadata:
  name: user-name-root
spec:
  clusterName: demo
  admin: true
  credentials: Password
  username: root
