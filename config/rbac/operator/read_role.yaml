# What no namespace holds, and changes nothing: whether a member's node or volume
# is gone, and whether a StorageClass exists. Without it nothing breaks, but a
# member whose node or volume is gone is not known to be lost.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: quorate-operator-read
rules:
- apiGroups: [""]
  resources: [nodes]
  verbs: [get, list, watch]
- apiGroups: [""]
  resources: [persistentvolumes]
  verbs: [get]
- apiGroups: [storage.k8s.io]
  resources: [storageclasses]
  verbs: [get]
# Whether another node can provide a volume, before a member of a drained node is replaced.
- apiGroups: [""]
  resources: [persistentvolumes]
  verbs: [list]
- apiGroups: [storage.k8s.io]
  resources: [storageclasses, csistoragecapacities]
  verbs: [list]
# Whether the kinds are from a newer release than the operator.
- apiGroups: [apiextensions.k8s.io]
  resources: [customresourcedefinitions]
  resourceNames: [etcdclusters.etcd.quorate.dev, etcdbackups.etcd.quorate.dev, etcdbackupschedules.etcd.quorate.dev, etcdrestores.etcd.quorate.dev,
    etcdbackupstores.etcd.quorate.dev, etcdusers.etcd.quorate.dev]
  verbs: [get]
# Whoever asks for metrics is authenticated and authorized by the API server.
- apiGroups: [authentication.k8s.io]
  resources: [tokenreviews]
  verbs: [create]
- apiGroups: [authorization.k8s.io]
  resources: [subjectaccessreviews]
  verbs: [create]
