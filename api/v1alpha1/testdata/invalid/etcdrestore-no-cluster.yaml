# want: spec.clusterName
apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdRestore
metadata:
  name: etcdrestore-no-cluster
spec:
  source: Survivor
