apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdCluster
metadata:
  name: tls-settings
spec:
  version: 3.7.3
  storage:
    size: 50Gi
  tls: {minVersion: TLS1.2, cipherSuites: [TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384], clientCertificates: Optional}
  etcd: {quotaBackend: 10Gi, maxRequestBytes: 50Mi}
