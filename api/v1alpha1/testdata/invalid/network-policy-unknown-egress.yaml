# want: spec.networkPolicy.egress | "Unmanaged", "Restricted"
apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdCluster
metadata:
  name: network-policy-unknown-egress
spec:
  version: 3.7.3
  storage:
    size: 8Gi
  networkPolicy: {egress: Open}
