# want: spec.tls.caGracePeriod
apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdCluster
metadata:
  name: ca-grace-period-days
spec:
  version: 3.7.3
  storage:
    size: 8Gi
  tls:
    caGracePeriod: 3 days
