# Without TLS: whoever reaches the ports can read, change and delete all data.
# The condition Secured says so for as long as the cluster lives.
apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdCluster
metadata:
  name: plaintext
spec:
  replicas: 3
  version: "3.7"
  storage:
    size: 1Gi
  tls:
    disabled: true
