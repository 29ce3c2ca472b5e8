# A new cluster with what the EtcdBackup demo-first has. It may have any size.
apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdCluster
metadata:
  name: demo-restored
  annotations: # Only you delete this cluster, because its data goes with it.
    helm.sh/resource-policy: keep
    argocd.argoproj.io/sync-options: Delete=false,Prune=false
    kustomize.toolkit.fluxcd.io/prune: disabled
spec:
  replicas: 1
  version: "3.7"
  storage:
    size: 1Gi
    whenDeleted: Delete
  bootstrap:
    restore:
      backupName: demo-first
