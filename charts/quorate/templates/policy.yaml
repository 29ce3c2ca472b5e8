{{/* What the API server enforces beside the kinds' own rules. Each installation has a copy of its own. */}}
{{- range $document := .Files.Get "files/policy.yaml" | splitList "\n---\n" }}
{{- $object := include "quorate.object" (list $ (fromYaml $document)) | fromYaml }}
{{- with $object.spec.policyName }}
{{- $_ := set $object.spec "policyName" (include "quorate.everywhere" (list $ .)) }}
{{- end }}
---
{{ toYaml $object }}
{{- end }}
