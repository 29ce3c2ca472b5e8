{{- range .Files.Get "files/operator.yaml" | splitList "\n---\n" }}
{{- $object := fromYaml . }}
{{- if eq $object.kind "Deployment" }}
{{- $_ := set $object.spec "replicas" $.Values.replicas }}
{{- $_ := set $object.spec "template" (include "quorate.operatorPod" $ | fromYaml) }}
{{- $operator := first $object.spec.template.spec.containers }}
{{- $args := list }}
{{- range $operator.args }}
{{- if not (contains "-image=" .) }}
{{- $args = append $args . }}
{{- end }}
{{- end }}
{{- $args = append $args (printf "--member-image=%s/member:%s-etcd{version}" $.Values.image.registry ($.Values.image.tag | default $.Chart.AppVersion)) }}
{{- range $version, $digest := $.Values.image.digests.member }}
{{- $args = append $args (printf "--member-digest=%s=%s" $version $digest) }}
{{- end }}
{{- $args = append $args (printf "--backup-image=%s" (include "quorate.image" (list $ "backup"))) }}
{{- if not (kindIs "invalid" $.Values.idlePollingAbove) }}
{{- $args = append $args (printf "--idle-polling-above=%d" (int $.Values.idlePollingAbove)) }}
{{- end }}
{{- with $.Values.maxConcurrentBackups }}
{{- $args = append $args (printf "--max-concurrent-backups=%d" (int .)) }}
{{- end }}
{{- with $.Values.maxConcurrentRollouts }}
{{- $args = append $args (printf "--max-concurrent-rollouts=%d" (int .)) }}
{{- end }}
{{- with $.Values.watchNamespaces }}
{{- $args = append $args (printf "--watch-namespaces=%s" (join "," .)) }}
{{- end }}
{{- $_ := set $operator "args" (concat $args ($.Values.extraArgs | default list)) }}
{{- end }}
---
{{- include "quorate.object" (list $ $object) }}
{{- end }}
