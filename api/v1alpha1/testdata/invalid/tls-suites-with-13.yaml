# want: no effect with minVersion TLS1.3
apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdCluster
metadata:
  name: tls-suites-with-13
spec:
  version: 3.7.3
  storage:
    size: 8Gi
  tls: {minVersion: TLS1.3, cipherSuites: [TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384]}
