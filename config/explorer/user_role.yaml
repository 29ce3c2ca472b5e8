# What people may do with keys. Whoever may edit a namespace may read its Secrets, also that with a cluster's client
# certificate, and so has these rights already. They can give them to others.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: quorate-keys
  labels:
    rbac.authorization.k8s.io/aggregate-to-edit: "true"
    rbac.authorization.k8s.io/aggregate-to-admin: "true"
rules:
- apiGroups: [etcd.quorate.dev]
  resources: [etcdclusters/keys]
  verbs: [get, update, delete]
- apiGroups: [etcd.quorate.dev]
  resources: [etcdclusters/secretkeys, etcdclusters/wal]
  verbs: [get]
