apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdUser
metadata:
  name: user-limits-change
spec:
  clusterName: demo
  admin: true
  limits: {requestsPerSecond: 1, writtenBytesPerSecond: 1024}
---
apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdUser
metadata:
  name: user-limits-change
spec:
  clusterName: demo
  admin: true
  limits: {requestsPerSecond: 1000000, writtenBytesPerSecond: 1Gi, readBytesPerSecond: 1Gi, space: 128Gi}
---
apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdUser
metadata:
  name: user-limits-change
spec:
  clusterName: demo
  admin: true
  limits: {}
---
apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdUser
metadata:
  name: user-limits-change
spec:
  clusterName: demo
  admin: true
