# want: spec.tls.serverNames has no effect
apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdCluster
metadata:
  name: tls-server-names-with-secrets
spec:
  replicas: 3
  version: "3.7.3"
  storage:
    size: 8Gi
  tls:
    serverNames: [etcd.example.com]
    secretRefs: {peer: peer, server: server, client: client}
