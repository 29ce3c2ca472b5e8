# want: spec.tls.cipherSuites[0] | "TLS_RSA_WITH_RC4_128_SHA" | supported values
apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdCluster
metadata:
  name: tls-unknown-suite
spec:
  version: 3.7.3
  storage:
    size: 8Gi
  tls: {cipherSuites: [TLS_RSA_WITH_RC4_128_SHA]}
