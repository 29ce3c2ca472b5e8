# What the operator may do in the namespaces that it acts in: config/default binds it for all, config/namespaced for one.
# Secrets are read by name and never listed or watched; there is no pods/exec and no wildcard.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: quorate-operator
rules:
- apiGroups: [etcd.quorate.dev]
  resources: [etcdclusters, etcdbackups]
  verbs: [get, list, watch]
# Schedules make backups, and their retention deletes them.
- apiGroups: [etcd.quorate.dev]
  resources: [etcdbackups]
  verbs: [create, patch, delete]
# A drill makes a cluster to throw it away. Only one that bears its label and its
# schedule as the owner is deleted.
- apiGroups: [etcd.quorate.dev]
  resources: [etcdclusters]
  verbs: [create, delete]
- apiGroups: [etcd.quorate.dev]
  resources: [etcdbackupschedules, etcdbackupstores, etcdrestores, etcdusers]
  verbs: [get, list, watch]
# spec.quorumLoss.policy: Survivor makes one.
- apiGroups: [etcd.quorate.dev]
  resources: [etcdrestores]
  verbs: [create]
- apiGroups: [etcd.quorate.dev]
  resources: [etcdclusters/status, etcdbackups/status, etcdbackupschedules/status, etcdbackupstores/status, etcdrestores/status, etcdusers/status]
  verbs: [get, patch, update]
# Where the API server enforces it, an owner reference needs this right.
- apiGroups: [etcd.quorate.dev]
  resources: [etcdclusters/finalizers, etcdbackups/finalizers, etcdbackupschedules/finalizers, etcdbackupstores/finalizers,
    etcdrestores/finalizers, etcdusers/finalizers]
  verbs: [update]
# Backups are made, and their data deleted, by Jobs. A patch completes a Job whose sidecar does not end.
- apiGroups: [batch]
  resources: [jobs]
  verbs: [get, list, watch, create, patch, delete]
- apiGroups: [apps]
  resources: [statefulsets]
  verbs: [get, list, watch, create, patch, delete]
- apiGroups: [""]
  resources: [services]
  verbs: [get, list, watch, create, patch, delete]
- apiGroups: [policy]
  resources: [poddisruptionbudgets]
  verbs: [get, list, watch, create, patch, delete]
- apiGroups: [networking.k8s.io]
  resources: [networkpolicies]
  verbs: [get, list, watch, create, patch, delete]
- apiGroups: [""]
  resources: [secrets]
  verbs: [get, create, patch, update, delete]
# Whether the ServiceAccount that a backup names allows it. Read by name.
- apiGroups: [""]
  resources: [serviceaccounts]
  verbs: [get]
# Only for clusters with spec.tls.issuerRef. Read by name: no list, no watch.
- apiGroups: [cert-manager.io]
  resources: [certificates]
  verbs: [get, create, patch, delete]
- apiGroups: [""]
  resources: [pods]
  verbs: [get, list, watch, create, patch, delete]
# Only for the progress of its own Jobs.
- apiGroups: [""]
  resources: [pods/log]
  verbs: [get]
- apiGroups: [""]
  resources: [pods/eviction]
  verbs: [create]
- apiGroups: [""]
  resources: [pods/resize]
  verbs: [patch]
- apiGroups: [""]
  resources: [persistentvolumeclaims]
  verbs: [get, list, watch, patch, delete]
# Whether there is room for new pods and volumes, before a member is stopped.
- apiGroups: [""]
  resources: [limitranges, resourcequotas]
  verbs: [list]
# Whether clients are still sent to a member that is about to leave.
- apiGroups: [discovery.k8s.io]
  resources: [endpointslices]
  verbs: [get, list, watch]
# Whether the names of the old pods still lead to a cluster after a move, also with kube-dns. Read by name.
- apiGroups: [""]
  resources: [endpoints]
  verbs: [get]
# Events are written for people, and read for what keeps a pod from starting.
- apiGroups: [""]
  resources: [events]
  verbs: [list, create, patch]
- apiGroups: [events.k8s.io]
  resources: [events]
  verbs: [create, patch]
