# A backup of the cluster demo into a volume, verified by a restore in the Job.
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: backups
  annotations: # Helm, Argo CD and Flux never delete the backups.
    helm.sh/resource-policy: keep
    argocd.argoproj.io/sync-options: Delete=false,Prune=false
    kustomize.toolkit.fluxcd.io/prune: disabled
spec:
  accessModes: [ReadWriteOnce]
  resources:
    requests:
      storage: 2Gi
---
apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdBackupStore
metadata:
  name: local
spec:
  url: volume://backups/etcd
---
apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdBackup
metadata:
  name: demo-first
spec:
  clusterName: demo
  storeName: local
  verification: Restore
