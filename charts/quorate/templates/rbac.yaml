{{/* What the operator and people may do. With watchNamespaces the operator's ClusterRole is bound only there. */}}
{{- range $document := .Files.Get "files/rbac.yaml" | splitList "\n---\n" }}
{{- $object := include "quorate.object" (list $ (fromYaml $document)) | fromYaml }}
{{- $operator := include "quorate.everywhere" (list $ "quorate-operator") }}
{{- if and $.Values.watchNamespaces (eq $object.kind "ClusterRoleBinding") (eq $object.metadata.name $operator) }}
{{- range $.Values.watchNamespaces }}
---
{{ mergeOverwrite $object (dict "kind" "RoleBinding" "metadata" (dict "namespace" .)) | toYaml }}
{{- end }}
{{- else }}
---
{{ toYaml $object }}
{{- end }}
{{- end }}
