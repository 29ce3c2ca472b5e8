# want: spec.username is immutable
apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdUser
metadata:
  name: user-name-changed
spec:
  clusterName: demo
  admin: true
  credentials: Password
  username: billing
---
apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdUser
metadata:
  name: user-name-changed
spec:
  clusterName: demo
  admin: true
  credentials: Password
  username: ops
