# want: spec.tls.minVersion | "TLS1.1"
apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdCluster
metadata:
  name: tls-old-version
spec:
  version: 3.7.3
  storage:
    size: 8Gi
  tls: {minVersion: TLS1.1}
