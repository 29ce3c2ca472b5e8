# Values for this chart. milvus.yaml has those for Milvus's chart.
fullnameOverride: milvus-db
cluster:
  version: "3.7"
  storage: {size: 10Gi}
  etcd: {quotaBackend: 4Gi}
users:
  milvus:
    admin: true # Milvus has the cluster to itself.
    validity: 1825d # It reads its certificate only at startup.
