# The exercise of docs/disaster-recovery.md: a cluster that continues from its newest backup.
# The PVC stands in for a bucket, and would not survive a real disaster. See production.yaml.
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: shop-backups
  annotations: # Helm, Argo CD and Flux never delete the backups.
    helm.sh/resource-policy: keep
    argocd.argoproj.io/sync-options: Delete=false,Prune=false
    kustomize.toolkit.fluxcd.io/prune: disabled
spec:
  accessModes: [ReadWriteOnce]
  resources:
    requests:
      storage: 1Gi
---
apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdBackupStore
metadata:
  name: shop
spec:
  url: volume://shop-backups/etcd
---
apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdCluster
metadata:
  name: shop
  annotations: # Only you delete this cluster, because its data goes with it.
    helm.sh/resource-policy: keep
    argocd.argoproj.io/sync-options: Delete=false,Prune=false
    kustomize.toolkit.fluxcd.io/prune: disabled
spec:
  replicas: 1
  version: "3.7"
  storage:
    size: 1Gi
    whenDeleted: Delete # only for the exercise
  storeName: shop
  bootstrap:
    restore: {}
---
apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdBackupSchedule
metadata:
  name: shop-nightly
spec:
  clusterName: shop
  schedule: "30 2 * * *"
  immediate: true
  archive: {} # Also store every write, so that a disaster loses only seconds.
