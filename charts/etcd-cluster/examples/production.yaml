# The same cluster, store and schedule as in config/samples/production.yaml. Install it as the release "production":
# https://github.com/quorate/quorate/blob/main/docs/production.md
#
# The same values serve the first day and a disaster: without volumes, the cluster continues from its newest backup.
# If the store has none, the cluster asks before it starts empty, so install without --wait on the first day.
store:
  url: s3://my-bucket/etcd
  secretName: s3-credentials
  encryption: {secretName: backup-keys}
  signing: {secretName: backup-keys}

cluster:
  replicas: 5 # Use at least three nodes.
  version: "3.7"
  storage:
    size: 20Gi
    storageClassName: fast # replace with a StorageClass of your Kubernetes
  bootstrap:
    restore: {} # the newest backup in the store
  auth: {mode: Enabled} # Each application gets an entry in users.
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

schedule:
  schedule: "0 * * * *"
  immediate: true
  retention: {keepHourly: 24, keepDaily: 7, keepWeekly: 4}
  drill: {interval: 168h} # Restore the newest backup into a temporary cluster, and compare it.
  archive: {keepFor: 7d} # Also store every write, so that any moment of the last week can be restored.

# One entry for each application.
# users:
#   orders:
#     permissions: [{prefix: /orders/, access: ReadWrite}]
