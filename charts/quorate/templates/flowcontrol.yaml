{{- if .Values.leaseFlowSchema }}
{{- $object := .Files.Get "files/flowcontrol.yaml" | replace "quorate-system" (quote .Release.Namespace) | fromYaml }}
{{- include "quorate.object" (list $ $object) }}
{{- end }}
