# want: client-cert-auth has its own field | spec.tls.clientCertificates
apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdCluster
metadata:
  name: extra-client-cert-auth
spec:
  version: 3.7.3
  storage:
    size: 8Gi
  etcd:
    extraConfig:
      client-cert-auth: "x"
