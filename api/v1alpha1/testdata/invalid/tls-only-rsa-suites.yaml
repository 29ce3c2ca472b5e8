# want: must have an ECDSA suite
apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdCluster
metadata:
  name: tls-only-rsa-suites
spec:
  version: 3.7.3
  storage:
    size: 8Gi
  tls: {cipherSuites: [TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256]}
