# want: allowUnprotected applies only to a backup that you name
apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdCluster
metadata:
  name: restore-unprotected-newest
spec:
  version: 3.7.3
  storage: {size: 8Gi}
  storeName: main
  bootstrap:
    restore: {allowUnprotected: true}
