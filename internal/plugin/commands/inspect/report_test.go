package inspect

import (
	"fmt"
	"strings"
	"testing"

	"sigs.k8s.io/yaml"
)

// TestRedact verifies that redaction removes environment values wherever they are repeated, and keeps other fields.
func TestRedact(t *testing.T) {
	pod := map[string]any{}
	if err := yaml.Unmarshal([]byte(`
metadata:
  name: demo-0
  managedFields: [{manager: SECRET}]
  annotations:
    etcd.quorate.dev/inputs: '{"podTemplate":{"env":[{"name":"A","value":"SECRET"}]}}'
    kubectl.kubernetes.io/last-applied-configuration: SECRET
    team: storage
spec:
  template:
    spec:
      containers:
      - name: member
        env:
        - {name: A, value: SECRET}
        - {name: B, valueFrom: {secretKeyRef: {name: keys, key: b}}}
`), &pod); err != nil {
		t.Fatal(err)
	}
	text := fmt.Sprint(redact(pod))
	if strings.Contains(text, "SECRET") {
		t.Errorf("the result contains a secret: %s", text)
	}
	for _, part := range []string{"demo-0", "team:storage", "name:A", "name:keys", redactedValue} {
		if !strings.Contains(text, part) {
			t.Errorf("the result lacks %q: %s", part, text)
		}
	}
}
