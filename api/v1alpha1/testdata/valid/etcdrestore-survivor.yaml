apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdRestore
metadata:
  name: etcdrestore-survivor
spec:
  clusterName: demo
  source: Survivor
  lostMembers: [8e9e05c52164694d]
