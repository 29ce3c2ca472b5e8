apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdCluster
metadata:
  name: restore-claim
spec:
  version: 3.7.3
  storage: {size: 8Gi}
  bootstrap:
    restore: {claimName: old, file: data/member/snap/db}
