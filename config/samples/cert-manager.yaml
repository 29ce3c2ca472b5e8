# Members show clients a certificate of a cert-manager issuer of this namespace.
# Who is let in stays with the cluster's own authorities.
apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdCluster
metadata:
  name: issued
spec:
  replicas: 3
  version: "3.7"
  storage:
    size: 8Gi
  tls:
    issuerRef:
      name: etcd-ca
