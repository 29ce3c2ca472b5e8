# want: spec.tls.plaintext | "Never", "WithPassword", "Anonymous"
apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdCluster
metadata:
  name: tls-plaintext-unknown
spec:
  version: 3.7.3
  storage:
    size: 8Gi
  tls: {plaintext: Always}
