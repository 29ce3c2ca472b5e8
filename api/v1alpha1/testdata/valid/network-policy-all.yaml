apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdCluster
metadata:
  name: network-policy-all
spec:
  version: 3.7.3
  storage:
    size: 8Gi
  networkPolicy: {ingress: Restricted, egress: Restricted}
---
apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdCluster
metadata:
  name: network-policy-all
spec:
  version: 3.7.3
  storage:
    size: 8Gi
  networkPolicy: {ingress: Open, egress: Unmanaged}
