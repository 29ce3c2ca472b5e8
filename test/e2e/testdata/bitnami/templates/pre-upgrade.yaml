{{- if .Values.preUpgradeJob.enabled }}
{{- $name := include "etcd.name" . }}
# Lists the members through the name of a pod, and removes each that is not one of the chart's pods.
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ $name }}-pre-upgrade
  annotations: {helm.sh/hook: pre-upgrade, helm.sh/hook-delete-policy: before-hook-creation}
spec:
  backoffLimit: 0 # The chart's Job retries for longer than Helm waits.
  template:
    metadata:
      labels: { {{ include "etcd.releaseLabels" . }}, app.kubernetes.io/component: etcd-pre-upgrade-job }
    spec:
      restartPolicy: Never
      containers:
        - name: pre-upgrade-job
          image: quorate.dev/e2e-client:e2e
          securityContext: {{- include "etcd.securityContext" . | nindent 12 }}
          args:
            - --endpoint=http://{{ $name }}-0.{{ include "etcd.domain" . }}:2379
            - --tls=
            - --attempt=5s
            {{- if .Values.auth.rbac.create }}
            - --user=root:$(ROOT_PASSWORD)
            {{- end }}
            - keep-members
            {{- range until (int .Values.replicaCount) }}
            - {{ $name }}-{{ . }}
            {{- end }}
          {{- if .Values.auth.rbac.create }}
          env: [{name: ROOT_PASSWORD, valueFrom: {secretKeyRef: {name: {{ $name }}, key: etcd-root-password}}}]
          {{- end }}
{{- end }}
