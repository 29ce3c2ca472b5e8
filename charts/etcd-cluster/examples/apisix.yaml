# Values for APISIX's chart, in the namespace of the cluster from etcd-for-apisix.yaml.
etcd:
  enabled: false
externalEtcd:
  host: ["http://apisix-db-client.${{POD_NAMESPACE}}.svc.cluster.local:2379"]
  user: ${{ETCD_USERNAME}} # Quorate chooses the name. APISIX expands the variables.
  existingSecret: apisix-db-user-apisix
  secretPasswordKey: password
extraEnvVars:
- name: ETCD_USERNAME
  valueFrom: {secretKeyRef: {name: apisix-db-user-apisix, key: username}}
- name: POD_NAMESPACE
  valueFrom: {fieldRef: {fieldPath: metadata.namespace}}
