# want: spec.tls.issuerRef and spec.tls.secretRefs are mutually exclusive | remove one
apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdCluster
metadata:
  name: tls-issuer-and-secrets
spec:
  version: 3.7.3
  storage:
    size: 8Gi
  tls:
    issuerRef:
      name: ours
    secretRefs:
      peer: a
      server: b
      client: c
