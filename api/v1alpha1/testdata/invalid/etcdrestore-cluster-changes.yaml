# want: spec.clusterName and spec.source are immutable
apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdRestore
metadata:
  name: etcdrestore-cluster-changes
spec:
  clusterName: demo
  source: Survivor
---
apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdRestore
metadata:
  name: etcdrestore-cluster-changes
spec:
  clusterName: other
  source: Survivor
