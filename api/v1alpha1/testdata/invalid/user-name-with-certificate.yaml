# want: need spec.credentials: Password
apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdUser
metadata:
  name: user-name-with-certificate
spec:
  clusterName: demo
  admin: true
  username: billing
