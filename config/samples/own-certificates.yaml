# Certificates of your own, each Secret with ca.crt, tls.crt and tls.key.
apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdCluster
metadata:
  name: brought
spec:
  replicas: 3
  version: "3.7"
  storage:
    size: 8Gi
  tls:
    secretRefs:
      peer: brought-peer
      server: brought-server
      client: brought-client
