# want: spec.tls.clientCertificates have no effect
apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdCluster
metadata:
  name: tls-disabled-optional-certificates
spec:
  version: 3.7.3
  storage:
    size: 8Gi
  tls: {disabled: true, clientCertificates: Optional}
