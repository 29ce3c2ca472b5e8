# want: spec.validity must be between 1h and 87600h
apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdUser
metadata:
  name: user-validity-too-long
spec:
  clusterName: demo
  admin: true
  validity: 3651d
