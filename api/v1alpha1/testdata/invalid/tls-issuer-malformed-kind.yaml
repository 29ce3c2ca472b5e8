# want: spec.tls.issuerRef.kind
apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdCluster
metadata:
  name: tls-issuer-malformed-kind
spec:
  version: 3.7.3
  storage:
    size: 8Gi
  tls:
    issuerRef: {name: ours, kind: cert-manager.io/Issuer}
