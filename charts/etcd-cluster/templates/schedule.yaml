{{- if and .Values.enabled .Values.schedule }}
{{- $name := include "etcd-cluster.name" . }}
{{- $_ := required "schedule.schedule is missing. Set it to a cron expression such as \"0 * * * *\"." .Values.schedule.schedule }}
{{- if not (or .Values.store .Values.storeVolume .Values.cluster.storeName .Values.schedule.storeName) }}
{{- fail "The schedule has no store. Set store.url or storeVolume.size, or name an existing EtcdBackupStore in cluster.storeName." }}
{{- end }}
apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdBackupSchedule
metadata: {{- include "etcd-cluster.metadata" (list . $name dict) | nindent 2 }}
spec:
  clusterName: {{ quote $name }}
  {{- toYaml .Values.schedule | nindent 2 }}
{{- end }}
