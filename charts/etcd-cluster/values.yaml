# cluster, store, schedule and each user take the spec of their kind:
# https://github.com/quorate/quorate/blob/main/docs/reference.md

# With false, the chart creates nothing. Use it as the condition of a dependency.
enabled: true

# Name of the cluster, its store and its schedule; at most 52 characters. Another name is another, empty cluster.
# Default: the name of the release. As a dependency: RELEASE-ALIAS, or RELEASE-etcd-cluster.
fullnameOverride: ""

# Labels and annotations of the chart's own objects. cluster.commonMetadata also reaches pods, PVCs and Secrets.
labels: {}
annotations: {}

# The spec of the EtcdCluster.
cluster:
  version: "3.7" # Set it in your values too, so that a newer chart does not upgrade etcd.
  storage:
    size: 8Gi

# The spec of the cluster's EtcdBackupStore. You create its Secrets, so they outlive the release.
store: {}
  # url: s3://my-bucket/etcd
  # secretName: s3-credentials
  # encryption: {secretName: backup-keys} # A bucket needs this, or else unencrypted: true.

# Instead of store.url: a new PVC, NAME-backups. Helm and Argo CD never delete it.
storeVolume: {}
  # size: 20Gi
  # storageClassName: standard
  # accessModes: [ReadWriteOnce]

# The spec of the EtcdBackupSchedule, without clusterName.
schedule: {}
  # schedule: "0 * * * *"
  # immediate: true
  # retention: {keepHourly: 24, keepDaily: 7}

# The specs of EtcdUsers, without clusterName, by names that are unique in the namespace.
# Users turn authentication on. Each gets the Secret NAME-user-USER. Removing one revokes it, and authentication stays on.
users: {}
  # orders:
  #   permissions: [{prefix: /orders/, access: ReadWrite}]
