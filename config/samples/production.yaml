# Five members with a fast StorageClass, reserved resources, and room for a large database.
#
# Use at least three nodes. The default spread then allows at most two members on a node,
# even while other nodes are cordoned or down, and uses zones as evenly as possible.
# A topologySpreadConstraint of your own on kubernetes.io/hostname would replace it.
#
# The same file serves the first day and a disaster: without volumes, the cluster continues from its
# newest backup. If the store has none, the cluster asks before it starts empty.
# docs/production.md creates the two Secrets, and says where to keep them.
apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdBackupStore
metadata:
  name: production
spec:
  url: s3://my-bucket/etcd
  secretName: s3-credentials
  encryption: {secretName: backup-keys}
  signing: {secretName: backup-keys}
---
apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdCluster
metadata:
  name: production
spec:
  replicas: 5
  version: "3.7"
  storage:
    size: 20Gi
    storageClassName: fast # replace with a StorageClass of your Kubernetes
  storeName: production
  bootstrap:
    restore: {} # the newest backup in that store
  auth: {mode: Enabled} # Each application gets an EtcdUser.
  etcd:
    quotaBackend: 8Gi
  podTemplate:
    metadata:
      labels:
        team: platform
    nodeSelector:
      kubernetes.io/os: linux
    tolerations:
    - key: dedicated
      operator: Equal
      value: etcd
      effect: NoSchedule
    resources:
      requests:
        cpu: "1"
        memory: 4Gi
      limits:
        memory: 12Gi # the quota, and room for the heap
---
apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdBackupSchedule
metadata:
  name: production
spec:
  clusterName: production
  schedule: "0 * * * *"
  immediate: true
  retention: {keepHourly: 24, keepDaily: 7, keepWeekly: 4}
  drill: {interval: 168h} # Restore the newest backup into a temporary cluster, and compare it.
  archive: {keepFor: 7d} # Also store every write, so that any moment of the last week can be restored.
