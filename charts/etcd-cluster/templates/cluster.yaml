{{- if .Values.enabled }}
{{- include "etcd-cluster.requireOperator" . }}
{{- $name := include "etcd-cluster.name" . }}
{{- $spec := deepCopy .Values.cluster }}
{{- /* Quorate checks a store that a cluster names. That pod binds a WaitForFirstConsumer PVC, for which Helm waits. */}}
{{- if or .Values.store .Values.storeVolume }}
{{- if ne ($spec.storeName | default $name) $name }}
{{- fail "cluster.storeName names another store than the one that the chart creates. Remove it, or remove store and storeVolume." }}
{{- end }}
{{- $_ := set $spec "storeName" $name }}
{{- end }}
{{- if .Values.users | default dict | values | compact }}
{{- $spec = merge $spec (dict "auth" (dict "mode" "Enabled")) }}
{{- if ne $spec.auth.mode "Enabled" }}
{{- fail "users need authentication. Set cluster.auth.mode to Enabled, or remove the users." }}
{{- end }}
{{- end }}
apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdCluster
metadata: {{- include "etcd-cluster.metadata" (list . $name dict) | nindent 2 }}
spec: {{- toYaml $spec | nindent 2 }}
{{- end }}
