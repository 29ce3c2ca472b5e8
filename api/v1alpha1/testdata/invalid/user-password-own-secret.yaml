# want: cannot be CLUSTER-user-NAME
apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdUser
metadata:
  name: user-password-own-secret
spec:
  clusterName: demo
  admin: true
  credentials: Password
  passwordFrom: {secretName: demo-user-user-password-own-secret}
