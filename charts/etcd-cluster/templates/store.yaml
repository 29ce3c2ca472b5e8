{{- if and .Values.enabled (or .Values.store .Values.storeVolume) }}
{{- $name := include "etcd-cluster.name" . }}
{{- $spec := deepCopy (.Values.store | default dict) }}
{{- if eq (empty $spec.url) (empty .Values.storeVolume) }}
{{- fail "A store needs one location. Set either store.url or storeVolume.size." }}
{{- end }}
{{- with .Values.storeVolume }}
{{- $_ := set $spec "url" (printf "volume://%s-backups/etcd" $name) }}
{{- $keep := dict "helm.sh/resource-policy" "keep" "argocd.argoproj.io/sync-options" "Delete=false,Prune=false" }}
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {{- include "etcd-cluster.metadata" (list $ (printf "%s-backups" $name) $keep) | nindent 2 }}
spec:
  accessModes: {{ .accessModes | default (list "ReadWriteOnce") | toJson }}
  {{- if hasKey . "storageClassName" }}
  storageClassName: {{ quote .storageClassName }}
  {{- end }}
  resources:
    requests:
      storage: {{ required "storeVolume.size is missing. Set it to a size such as 20Gi." .size | quote }}
---
{{- end }}
apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdBackupStore
metadata: {{- include "etcd-cluster.metadata" (list . $name dict) | nindent 2 }}
spec: {{- toYaml $spec | nindent 2 }}
{{- end }}
