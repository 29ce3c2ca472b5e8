# Values for this chart. mayastor.yaml has those for Mayastor's chart.
fullnameOverride: mayastor-db
cluster:
  version: "3.7"
  storage:
    size: 20Gi
    storageClassName: local # Replace it, but never with a class of Mayastor: its volumes need this etcd to start.
  etcd:
    quotaBackend: 8Gi
    autoCompaction: {mode: Revision, retention: "100"} # as in Mayastor's chart
  # Mayastor has neither TLS nor passwords. Whoever can connect has full access, so admit only mayastor-network-policy.yaml.
  tls: {plaintext: Anonymous}
  networkPolicy: {ingress: Restricted}
