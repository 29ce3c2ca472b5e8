{{- range $user, $spec := .Values.users }}
{{- if and $.Values.enabled $spec }}
---
apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdUser
metadata: {{- include "etcd-cluster.metadata" (list $ $user dict) | nindent 2 }}
spec:
  clusterName: {{ include "etcd-cluster.name" $ | quote }}
  {{- toYaml $spec | nindent 2 }}
{{- end }}
{{- end }}
