{{- define "gvList" -}}
# API reference

All fields of Quorate's kinds. `kubectl explain etcdcluster.spec` shows the same in a terminal. `make generate` writes this page from `api/v1alpha1`;
[conditions.md](conditions.md) lists all conditions and reasons, and [config/samples](../config/samples) has examples.

{{ range . }}{{ template "gvDetails" . }}{{ end }}
{{- end -}}
