# want: claimName is the PVC that contains file
apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdCluster
metadata:
  name: restore-claim-and-store
spec:
  version: 3.7.3
  storage: {size: 8Gi}
  storeName: main
  bootstrap:
    restore: {claimName: old, file: a, storeName: main}
