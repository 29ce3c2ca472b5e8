# What people may do: whoever may view a namespace may view its clusters, and
# whoever may edit it may edit them. Status and its record are the operator's.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: quorate-view
  labels:
    rbac.authorization.k8s.io/aggregate-to-view: "true"
    rbac.authorization.k8s.io/aggregate-to-edit: "true"
    rbac.authorization.k8s.io/aggregate-to-admin: "true"
rules:
- apiGroups: [etcd.quorate.dev]
  resources: [etcdclusters, etcdclusters/status, etcdclusters/scale, etcdbackups, etcdbackups/status, etcdbackupschedules, etcdbackupschedules/status,
    etcdbackupstores, etcdbackupstores/status,
    etcdrestores, etcdrestores/status, etcdusers, etcdusers/status]
  verbs: [get, list, watch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: quorate-edit
  labels:
    rbac.authorization.k8s.io/aggregate-to-edit: "true"
    rbac.authorization.k8s.io/aggregate-to-admin: "true"
rules:
- apiGroups: [etcd.quorate.dev]
  resources: [etcdclusters, etcdbackups, etcdbackupschedules, etcdbackupstores, etcdrestores, etcdusers]
  verbs: [create, update, patch, delete, deletecollection]
- apiGroups: [etcd.quorate.dev]
  resources: [etcdclusters/scale]
  verbs: [update, patch]
