apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdCluster
metadata:
  name: tls-issuer-external
spec:
  version: 3.7.3
  storage:
    size: 8Gi
  tls:
    issuerRef: {name: ours, kind: AWSPCAClusterIssuer, group: awspca.cert-manager.io}
