{{- if .Values.monitoring.enabled }}
{{- range .Files.Get "files/monitoring.yaml" | replace "-n quorate-system" (print "-n " .Release.Namespace) | replace (quote "quorate-system") (quote .Release.Namespace) | splitList "\n---\n" }}
{{- $object := fromYaml . }}
{{- if and (eq $object.kind "PodMonitor") $.Values.watchNamespaces }}
{{- $_ := set $object.spec "namespaceSelector" (dict "matchNames" $.Values.watchNamespaces) }}
{{- end }}
{{- $object = include "quorate.object" (list $ $object) | fromYaml }}
{{- if has $object.kind (list "ServiceMonitor" "PodMonitor" "PrometheusRule" "ConfigMap") }}
{{- $_ := mergeOverwrite $object.metadata.labels ($.Values.monitoring.labels | default dict) }}
{{- end }}
---
{{ toYaml $object }}
{{- end }}
{{- end }}
