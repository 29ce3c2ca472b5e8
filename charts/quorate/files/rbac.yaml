apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  labels:
    app.kubernetes.io/component: operator
    app.kubernetes.io/managed-by: kustomize
    app.kubernetes.io/name: quorate
    app.kubernetes.io/part-of: quorate
  name: quorate-operator
rules:
- apiGroups:
  - etcd.quorate.dev
  resources:
  - etcdclusters
  - etcdbackups
  verbs:
  - get
  - list
  - watch
- apiGroups:
  - etcd.quorate.dev
  resources:
  - etcdbackups
  verbs:
  - create
  - patch
  - delete
- apiGroups:
  - etcd.quorate.dev
  resources:
  - etcdclusters
  verbs:
  - create
  - delete
- apiGroups:
  - etcd.quorate.dev
  resources:
  - etcdbackupschedules
  - etcdbackupstores
  - etcdrestores
  - etcdusers
  verbs:
  - get
  - list
  - watch
- apiGroups:
  - etcd.quorate.dev
  resources:
  - etcdrestores
  verbs:
  - create
- apiGroups:
  - etcd.quorate.dev
  resources:
  - etcdclusters/status
  - etcdbackups/status
  - etcdbackupschedules/status
  - etcdbackupstores/status
  - etcdrestores/status
  - etcdusers/status
  verbs:
  - get
  - patch
  - update
- apiGroups:
  - etcd.quorate.dev
  resources:
  - etcdclusters/finalizers
  - etcdbackups/finalizers
  - etcdbackupschedules/finalizers
  - etcdbackupstores/finalizers
  - etcdrestores/finalizers
  - etcdusers/finalizers
  verbs:
  - update
- apiGroups:
  - batch
  resources:
  - jobs
  verbs:
  - get
  - list
  - watch
  - create
  - patch
  - delete
- apiGroups:
  - apps
  resources:
  - statefulsets
  verbs:
  - get
  - list
  - watch
  - create
  - patch
  - delete
- apiGroups:
  - ""
  resources:
  - services
  verbs:
  - get
  - list
  - watch
  - create
  - patch
  - delete
- apiGroups:
  - policy
  resources:
  - poddisruptionbudgets
  verbs:
  - get
  - list
  - watch
  - create
  - patch
  - delete
- apiGroups:
  - networking.k8s.io
  resources:
  - networkpolicies
  verbs:
  - get
  - list
  - watch
  - create
  - patch
  - delete
- apiGroups:
  - ""
  resources:
  - secrets
  verbs:
  - get
  - create
  - patch
  - update
  - delete
- apiGroups:
  - ""
  resources:
  - serviceaccounts
  verbs:
  - get
- apiGroups:
  - cert-manager.io
  resources:
  - certificates
  verbs:
  - get
  - create
  - patch
  - delete
- apiGroups:
  - ""
  resources:
  - pods
  verbs:
  - get
  - list
  - watch
  - create
  - patch
  - delete
- apiGroups:
  - ""
  resources:
  - pods/log
  verbs:
  - get
- apiGroups:
  - ""
  resources:
  - pods/eviction
  verbs:
  - create
- apiGroups:
  - ""
  resources:
  - pods/resize
  verbs:
  - patch
- apiGroups:
  - ""
  resources:
  - persistentvolumeclaims
  verbs:
  - get
  - list
  - watch
  - patch
  - delete
- apiGroups:
  - ""
  resources:
  - limitranges
  - resourcequotas
  verbs:
  - list
- apiGroups:
  - discovery.k8s.io
  resources:
  - endpointslices
  verbs:
  - get
  - list
  - watch
- apiGroups:
  - ""
  resources:
  - endpoints
  verbs:
  - get
- apiGroups:
  - ""
  resources:
  - events
  verbs:
  - list
  - create
  - patch
- apiGroups:
  - events.k8s.io
  resources:
  - events
  verbs:
  - create
  - patch
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  labels:
    app.kubernetes.io/component: operator
    app.kubernetes.io/managed-by: kustomize
    app.kubernetes.io/name: quorate
    app.kubernetes.io/part-of: quorate
  name: quorate-operator-read
rules:
- apiGroups:
  - ""
  resources:
  - nodes
  verbs:
  - get
  - list
  - watch
- apiGroups:
  - ""
  resources:
  - persistentvolumes
  verbs:
  - get
- apiGroups:
  - storage.k8s.io
  resources:
  - storageclasses
  verbs:
  - get
- apiGroups:
  - ""
  resources:
  - persistentvolumes
  verbs:
  - list
- apiGroups:
  - storage.k8s.io
  resources:
  - storageclasses
  - csistoragecapacities
  verbs:
  - list
- apiGroups:
  - apiextensions.k8s.io
  resourceNames:
  - etcdclusters.etcd.quorate.dev
  - etcdbackups.etcd.quorate.dev
  - etcdbackupschedules.etcd.quorate.dev
  - etcdrestores.etcd.quorate.dev
  - etcdbackupstores.etcd.quorate.dev
  - etcdusers.etcd.quorate.dev
  resources:
  - customresourcedefinitions
  verbs:
  - get
- apiGroups:
  - authentication.k8s.io
  resources:
  - tokenreviews
  verbs:
  - create
- apiGroups:
  - authorization.k8s.io
  resources:
  - subjectaccessreviews
  verbs:
  - create
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  labels:
    app.kubernetes.io/component: operator
    app.kubernetes.io/managed-by: kustomize
    app.kubernetes.io/name: quorate
    app.kubernetes.io/part-of: quorate
  name: quorate-operator-read
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: quorate-operator-read
subjects:
- kind: ServiceAccount
  name: quorate-operator
  namespace: quorate-system
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  labels:
    app.kubernetes.io/component: operator
    app.kubernetes.io/managed-by: kustomize
    app.kubernetes.io/name: quorate
    app.kubernetes.io/part-of: quorate
  name: quorate-operator-lease
  namespace: quorate-system
rules:
- apiGroups:
  - coordination.k8s.io
  resources:
  - leases
  verbs:
  - create
- apiGroups:
  - coordination.k8s.io
  resourceNames:
  - quorate-operator
  resources:
  - leases
  verbs:
  - get
  - update
  - patch
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  labels:
    app.kubernetes.io/component: operator
    app.kubernetes.io/managed-by: kustomize
    app.kubernetes.io/name: quorate
    app.kubernetes.io/part-of: quorate
  name: quorate-operator-lease
  namespace: quorate-system
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: quorate-operator-lease
subjects:
- kind: ServiceAccount
  name: quorate-operator
  namespace: quorate-system
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  labels:
    app.kubernetes.io/component: operator
    app.kubernetes.io/managed-by: kustomize
    app.kubernetes.io/name: quorate
    app.kubernetes.io/part-of: quorate
  name: quorate-operator
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: quorate-operator
subjects:
- kind: ServiceAccount
  name: quorate-operator
  namespace: quorate-system
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  labels:
    app.kubernetes.io/component: operator
    app.kubernetes.io/managed-by: kustomize
    app.kubernetes.io/name: quorate
    app.kubernetes.io/part-of: quorate
    rbac.authorization.k8s.io/aggregate-to-admin: "true"
    rbac.authorization.k8s.io/aggregate-to-edit: "true"
    rbac.authorization.k8s.io/aggregate-to-view: "true"
  name: quorate-view
rules:
- apiGroups:
  - etcd.quorate.dev
  resources:
  - etcdclusters
  - etcdclusters/status
  - etcdclusters/scale
  - etcdbackups
  - etcdbackups/status
  - etcdbackupschedules
  - etcdbackupschedules/status
  - etcdbackupstores
  - etcdbackupstores/status
  - etcdrestores
  - etcdrestores/status
  - etcdusers
  - etcdusers/status
  verbs:
  - get
  - list
  - watch
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  labels:
    app.kubernetes.io/component: operator
    app.kubernetes.io/managed-by: kustomize
    app.kubernetes.io/name: quorate
    app.kubernetes.io/part-of: quorate
    rbac.authorization.k8s.io/aggregate-to-admin: "true"
    rbac.authorization.k8s.io/aggregate-to-edit: "true"
  name: quorate-edit
rules:
- apiGroups:
  - etcd.quorate.dev
  resources:
  - etcdclusters
  - etcdbackups
  - etcdbackupschedules
  - etcdbackupstores
  - etcdrestores
  - etcdusers
  verbs:
  - create
  - update
  - patch
  - delete
  - deletecollection
- apiGroups:
  - etcd.quorate.dev
  resources:
  - etcdclusters/scale
  verbs:
  - update
  - patch
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  labels:
    app.kubernetes.io/component: operator
    app.kubernetes.io/managed-by: kustomize
    app.kubernetes.io/name: quorate
    app.kubernetes.io/part-of: quorate
  name: quorate-metrics-reader
rules:
- nonResourceURLs:
  - /metrics
  verbs:
  - get
