{{- if .Values.auth.rbac.create }}
apiVersion: v1
kind: Secret
metadata:
  name: {{ include "etcd.name" . }}
  labels: {{ include "etcd.selector" . }}
data:
  etcd-root-password: {{ b64enc .Values.auth.rbac.rootPassword }}
{{- end }}
