{{/* `helm test`: does an operator of this release look after clusters? */}}
{{- $pod := include "quorate.pod" (list . "quorate-operator" "check") | fromYaml }}
apiVersion: v1
kind: Pod
metadata:
  name: quorate-check
  namespace: {{ quote .Release.Namespace }}
  labels: {{- toYaml $pod.metadata.labels | nindent 4 }}
  annotations:
    {{- with $pod.metadata.annotations }}{{ toYaml . | nindent 4 }}{{ end }}
    helm.sh/hook: test
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
spec: {{- toYaml $pod.spec | nindent 2 }}
