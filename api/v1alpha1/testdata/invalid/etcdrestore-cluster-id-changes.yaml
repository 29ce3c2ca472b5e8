# want: spec.replacesClusterID is immutable
apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdRestore
metadata:
  name: etcdrestore-cluster-id-changes
spec:
  clusterName: demo
  source: Survivor
  replacesClusterID: "cdf818194e3a8c32"
---
apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdRestore
metadata:
  name: etcdrestore-cluster-id-changes
spec:
  clusterName: demo
  source: Survivor
  replacesClusterID: "c02"
