apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdRestore
metadata:
  name: etcdrestore-cluster-id-added
spec:
  clusterName: demo
  source: Survivor
---
apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdRestore
metadata:
  name: etcdrestore-cluster-id-added
spec:
  clusterName: demo
  source: Survivor
  replacesClusterID: "cdf818194e3a8c32"
