# want: spec.lostMembers[0]
apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdRestore
metadata:
  name: etcdrestore-lost-members-name
spec:
  clusterName: demo
  source: Survivor
  lostMembers: [demo-0]
