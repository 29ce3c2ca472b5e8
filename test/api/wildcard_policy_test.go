//go:build envtest

package api

import (
	"fmt"
	"path/filepath"
	"strings"
	"testing"
)

// TestWildcardPolicy verifies that kubectl apply accepts a prefix with a *, and warns only of such a prefix.
func TestWildcardPolicy(t *testing.T) {
	if testing.Short() {
		t.Skip("waits for the API server to load the policy")
	}
	policy := filepath.Join(repoRoot, "config", "crd", "policy", "warn_wildcards.yaml")
	mustKubectl(t, "", "apply", "-f", policy)
	defer mustKubectl(t, "", "delete", "-f", policy)
	namespace := createNamespace(t, "wildcard")
	apply := func(spec string) string {
		user := fmt.Sprintf("---\n{apiVersion: etcd.quorate.dev/v1alpha1, kind: EtcdUser, metadata: {name: app}, spec: {clusterName: demo, %s}}", spec)
		return mustKubectl(t, user, "apply", "--dry-run=server", "-n", namespace, "-f", "-")
	}
	waitUntil(t, "kubectl prints the warning", func() bool {
		return strings.Contains(apply(`permissions: [{prefix: /a/, access: Read}, {prefix: "/config/*", access: Read}]`), `no wildcard: the prefix "/config/*"`)
	})
	for _, spec := range []string{"permissions: [{prefix: /config/, access: Read}]", "admin: true"} {
		if out := apply(spec); strings.Contains(out, "Warning") {
			t.Errorf("%s: %s", spec, out)
		}
	}
}
