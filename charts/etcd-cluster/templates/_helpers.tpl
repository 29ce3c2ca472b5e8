{{/* The name is never shortened: clients derive the names of the Service and the Secrets from it. */}}
{{- define "etcd-cluster.name" -}}
{{- $isDependency := contains "/charts/" .Template.BasePath -}}
{{- $name := .Values.fullnameOverride | default (ternary (printf "%s-%s" .Release.Name (lower .Chart.Name)) .Release.Name $isDependency) -}}
{{- if not (regexMatch "^[a-z]([-a-z0-9]{0,50}[a-z0-9])?$" $name) -}}
{{- fail (printf "%q cannot name an EtcdCluster. Set fullnameOverride to at most 52 lowercase letters, digits and dashes, starting with a letter." $name) -}}
{{- end -}}
{{- $name -}}
{{- end -}}

{{/* Takes a list: the context, the object's name, and annotations that the values cannot override. */}}
{{- define "etcd-cluster.metadata" -}}
{{- $root := index . 0 -}}
{{- $common := $root.Values.cluster.commonMetadata | default dict -}}
{{- $labels := dict "app.kubernetes.io/instance" $root.Release.Name "app.kubernetes.io/managed-by" $root.Release.Service -}}
name: {{ index . 1 | quote }}
namespace: {{ $root.Release.Namespace | quote }}
labels: {{- merge $labels ($root.Values.labels | default dict) ($common.labels | default dict) | toYaml | nindent 2 }}
{{- with merge (index . 2) ($root.Values.annotations | default dict) ($common.annotations | default dict) }}
annotations: {{- toYaml . | nindent 2 }}
{{- end }}
{{- end -}}

{{/*
Fails only if Helm itself has asked the API server. `helm template` knows no kinds, and Argo CD passes only those that it
can watch, so neither has v1/Binding. Unlike `lookup`, this needs no permission.
*/}}
{{- define "etcd-cluster.requireOperator" -}}
{{- if and (.Capabilities.APIVersions.Has "v1/Binding") (not (.Capabilities.APIVersions.Has "etcd.quorate.dev/v1alpha1/EtcdCluster")) -}}
{{- fail "This chart needs the Quorate operator, whose CRDs are missing. Install it first: https://github.com/quorate/quorate/blob/main/docs/install.md" -}}
{{- end -}}
{{- end -}}
