# want: spec.replacesTimeline is immutable
apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdRestore
metadata:
  name: etcdrestore-timeline-changes
spec:
  clusterName: demo
  source: Survivor
  replacesTimeline: "cdf818194e3a8c32"
---
apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdRestore
metadata:
  name: etcdrestore-timeline-changes
spec:
  clusterName: demo
  source: Survivor
  replacesTimeline: "c02"
