apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdCluster
metadata:
  name: tls-plaintext-opens
spec:
  version: 3.7.3
  storage:
    size: 8Gi
---
apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdCluster
metadata:
  name: tls-plaintext-opens
spec:
  version: 3.7.3
  storage:
    size: 8Gi
  auth: {mode: Enabled}
  tls: {plaintext: WithPassword}
