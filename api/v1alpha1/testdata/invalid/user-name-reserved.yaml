# want: begin with quorate-
apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdUser
metadata:
  name: user-name-reserved
spec:
  clusterName: demo
  admin: true
  credentials: Password
  username: quorate-orders
