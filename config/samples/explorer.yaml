# Lets the explorer of config/explorer show the cluster demo, and jane read its keys: not those of Secrets.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: demo-explorer
rules:
- apiGroups: [""]
  resources: [secrets]
  resourceNames: [demo-client-tls]
  verbs: [get]
# Optional: nodes and backups on the overview, for users who may list them too.
- apiGroups: [""]
  resources: [pods]
  verbs: [list]
- apiGroups: [etcd.quorate.dev]
  resources: [etcdbackups]
  verbs: [list]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: demo-explorer
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: demo-explorer
subjects:
- kind: ServiceAccount
  name: quorate-explorer
  namespace: quorate-system
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: demo-keys
rules:
- apiGroups: [etcd.quorate.dev]
  resources: [etcdclusters/keys]
  resourceNames: [demo]
  verbs: [get]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: demo-keys
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: demo-keys
subjects:
- apiGroup: rbac.authorization.k8s.io
  kind: User
  name: jane
