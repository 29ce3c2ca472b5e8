# Values for Milvus's chart, in the namespace of the cluster from etcd-for-milvus.yaml.
etcd:
  enabled: false
externalEtcd:
  enabled: true
  endpoints: ["milvus-db-client:2379"]
volumes:
- name: etcd-tls
  secret: {secretName: milvus-db-user-milvus}
volumeMounts:
- {name: etcd-tls, mountPath: /etcd, readOnly: true}
extraConfigFiles:
  user.yaml: |
    etcd:
      ssl:
        enabled: true
        tlsCert: /etcd/tls.crt
        tlsKey: /etcd/tls.key
        tlsCACert: /etcd/ca.crt
