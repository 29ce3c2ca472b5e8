apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdUser
metadata:
  name: user-validity-change
spec:
  clusterName: demo
  admin: true
  validity: 1h
---
apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdUser
metadata:
  name: user-validity-change
spec:
  clusterName: demo
  admin: true
  validity: 3650d
---
apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdUser
metadata:
  name: user-validity-change
spec:
  clusterName: demo
  admin: true
