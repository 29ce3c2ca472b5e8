# Values for Mayastor's chart, in the namespace of the cluster from etcd-for-mayastor.yaml.
etcd:
  enabled: false
  externalUrl: mayastor-db-client:2379 # The chart adds http://.
base: # In charts before August 2025, these wait forever for the Service of the chart's own etcd.
  initContainers: {enabled: false}
  initCoreContainers: {enabled: false}
