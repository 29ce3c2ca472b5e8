package config

import (
	"strings"
	"testing"
)

// TestSamplesKeepData verifies that neither Helm nor Argo CD deletes an object of a sample that would take data with it.
func TestSamplesKeepData(t *testing.T) {
	for _, file := range mustGlob(t, "samples/*.yaml") {
		for object := range strings.SplitSeq(string(readFile(t, file)), "\n---\n") {
			hasData := strings.Contains(object, "kind: PersistentVolumeClaim") || strings.Contains(object, "whenDeleted: Delete")
			isKept := strings.Contains(object, "helm.sh/resource-policy: keep") && strings.Contains(object, "sync-options: Delete=false,Prune=false")
			if hasData && !isKept {
				t.Errorf("%s does not protect:\n%s", file, object)
			}
		}
	}
}
