# want: spec.tls.caGracePeriod must be between 1s and 8760h
apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdCluster
metadata:
  name: ca-grace-period-zero
spec:
  version: 3.7.3
  storage:
    size: 8Gi
  tls:
    caGracePeriod: 0s
