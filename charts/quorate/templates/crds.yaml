{{/*
The CustomResourceDefinitions come from a Job before each installation and upgrade. As part of the release Helm would
delete them with it, and all clusters with them; in Helm's own folder for them it would never upgrade them.
*/}}
{{- if .Values.crds.install }}
{{- $name := "quorate-install-crds" }}
{{- $everywhere := include "quorate.everywhere" (list . $name) }}
{{- $hook := dict "helm.sh/hook" "pre-install,pre-upgrade" "helm.sh/hook-delete-policy" "before-hook-creation,hook-succeeded" }}
{{- $rights := toYaml (merge (dict "helm.sh/hook-weight" "-1") $hook) }}
apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ $name }}
  namespace: {{ quote .Release.Namespace }}
  labels: {{- include "quorate.labels" . | nindent 4 }}
  annotations: {{- $rights | nindent 4 }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: {{ $everywhere }}
  labels: {{- include "quorate.labels" . | nindent 4 }}
  annotations: {{- $rights | nindent 4 }}
rules:
- apiGroups: [apiextensions.k8s.io]
  resources: [customresourcedefinitions]
  verbs: [create]
- apiGroups: [apiextensions.k8s.io]
  resources: [customresourcedefinitions]
  resourceNames:
  - etcdclusters.etcd.quorate.dev
  - etcdbackups.etcd.quorate.dev
  - etcdbackupschedules.etcd.quorate.dev
  - etcdbackupstores.etcd.quorate.dev
  - etcdrestores.etcd.quorate.dev
  - etcdusers.etcd.quorate.dev
  verbs: [get, patch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: {{ $everywhere }}
  labels: {{- include "quorate.labels" . | nindent 4 }}
  annotations: {{- $rights | nindent 4 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: {{ $everywhere }}
subjects:
- kind: ServiceAccount
  name: {{ $name }}
  namespace: {{ quote .Release.Namespace }}
---
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ $name }}
  namespace: {{ quote .Release.Namespace }}
  labels: {{- include "quorate.labels" . | nindent 4 }}
  annotations: {{- toYaml $hook | nindent 4 }}
spec:
  backoffLimit: 3
  template:
    {{- include "quorate.pod" (list . $name "install-crds") | nindent 4 }}
{{- end }}
