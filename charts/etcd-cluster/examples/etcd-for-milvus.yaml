# Values for this chart. milvus.yaml has those for Milvus's chart.
# Milvus has the cluster to itself, and connects with the shared client certificate.
fullnameOverride: milvus-db
cluster:
  version: "3.7"
  storage: {size: 10Gi}
  etcd: {quotaBackend: 4Gi}
