apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdRestore
metadata:
  name: etcdrestore-timeline-added
spec:
  clusterName: demo
  source: Survivor
---
apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdRestore
metadata:
  name: etcdrestore-timeline-added
spec:
  clusterName: demo
  source: Survivor
  replacesTimeline: "cdf818194e3a8c32"
