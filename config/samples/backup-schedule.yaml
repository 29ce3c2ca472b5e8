# A backup of the cluster demo each night, verified by a restore each time, of
# which the last week, four weeks and a year of months are kept.
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: nightly-backups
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
  name: nightly
spec:
  url: volume://nightly-backups/etcd
---
apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdBackupSchedule
metadata:
  name: demo-nightly
spec:
  clusterName: demo
  storeName: nightly # default: spec.storeName of the cluster
  schedule: "30 2 * * *"
  timeZone: Europe/Berlin
  immediate: true # the first one now
  jitter: 10m
  retention:
    keepDaily: 7
    keepWeekly: 4
    keepMonthly: 12
  # Once a week the newest backup is restored into a throw-away cluster and compared.
  # That cluster needs as much room as a member of demo.
  # drill: {interval: 168h}
  template:
    verification: Restore
