{{- define "etcd.name" }}{{ .Release.Name }}-etcd{{ end }}

{{- define "etcd.releaseLabels" }}app.kubernetes.io/name: etcd, app.kubernetes.io/instance: {{ .Release.Name }}{{ end }}

{{- define "etcd.selector" }}{ {{ include "etcd.releaseLabels" . }}, app.kubernetes.io/component: etcd }{{ end }}

{{- define "etcd.domain" }}{{ include "etcd.name" . }}-headless.{{ .Release.Namespace }}.svc{{ end }}

{{- define "etcd.securityContext" -}}
runAsUser: 1001
runAsGroup: 1001
runAsNonRoot: true
readOnlyRootFilesystem: true
allowPrivilegeEscalation: false
capabilities: {drop: [ALL]}
seccompProfile: {type: RuntimeDefault}
{{- end }}
