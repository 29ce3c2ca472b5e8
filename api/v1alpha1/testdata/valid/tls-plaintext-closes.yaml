apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdCluster
metadata:
  name: tls-plaintext-closes
spec:
  version: 3.7.3
  storage:
    size: 8Gi
  tls: {plaintext: Anonymous}
---
apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdCluster
metadata:
  name: tls-plaintext-closes
spec:
  version: 3.7.3
  storage:
    size: 8Gi
  tls: {plaintext: Never}
