# Values for APISIX's chart, in the namespace of the cluster from etcd-for-apisix.yaml.
externalEtcd:
  host: ["https://apisix-db-client.${{POD_NAMESPACE}}.svc.cluster.local:2379"]
  user: ${{ETCD_USERNAME}} # Quorate chooses the name. APISIX expands the variables.
  existingSecret: apisix-db-user-apisix
  secretPasswordKey: password
extraEnvVars:
- name: ETCD_USERNAME
  valueFrom: {secretKeyRef: {name: apisix-db-user-apisix, key: username}}
- name: POD_NAMESPACE
  valueFrom: {fieldRef: {fieldPath: metadata.namespace}}
etcd:
  enabled: false
  auth:
    tls: # The chart uses these for an external etcd too.
      enabled: true
      existingSecret: apisix-db-user-apisix
      certFilename: tls.crt
      certKeyFilename: tls.key
      sni: apisix-db-client
apisix:
  ssl: # The chart sets the trusted CAs only together with APISIX's own HTTPS port. They also apply to its plugins.
    enabled: true
    existingCASecret: apisix-db-user-apisix
    certCAFilename: ca.crt
