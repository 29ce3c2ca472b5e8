# For an application that cannot use TLS. It connects to http://plaintext-client:2379, with the username and password
# in the Secret plaintext-user-gateway. Its password and data cross the network unencrypted.
# Other clients can use TLS on the same port. Peers always use TLS.
apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdCluster
metadata:
  name: plaintext
spec:
  replicas: 3
  version: "3.7"
  storage:
    size: 1Gi
  auth:
    mode: Enabled
  tls:
    plaintext: WithPassword
---
apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdUser
metadata:
  name: gateway
spec:
  clusterName: plaintext
  credentials: Password
  permissions:
  - prefix: /gateway/
    access: ReadWrite
