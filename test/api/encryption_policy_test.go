//go:build envtest

package api

import (
	"fmt"
	"path/filepath"
	"strings"
	"testing"
)

// TestEncryptionPolicy verifies that kubectl apply accepts every store, and warns only of one that has no choice of encryption, or both.
func TestEncryptionPolicy(t *testing.T) {
	if testing.Short() {
		t.Skip("waits for the API server to load the policy")
	}
	policy := filepath.Join(repoRoot, "config", "crd", "policy", "warn_unencrypted.yaml")
	mustKubectl(t, "", "apply", "-f", policy)
	defer mustKubectl(t, "", "delete", "-f", policy)
	namespace := createNamespace(t, "encryption")
	apply := func(spec string) string {
		store := fmt.Sprintf("---\n{apiVersion: etcd.quorate.dev/v1alpha1, kind: EtcdBackupStore, metadata: {name: main}, spec: {%s}}", spec)
		return mustKubectl(t, store, "apply", "--dry-run=server", "-n", namespace, "-f", "-")
	}
	waitUntil(t, "kubectl prints the warning", func() bool { return strings.Contains(apply(`url: "s3://b"`), "Warning") })

	for spec, want := range map[string]string{
		`url: "s3://b"`: "set spec.encryption.secretName",
		`url: "gs://b", signing: {secretName: keys}`:                      "set spec.unencrypted to true",
		`url: "azblob://b", unencrypted: false, readOnly: false`:          "set spec.unencrypted to true",
		`url: "s3://b", unencrypted: true, encryption: {secretName: key}`: "Remove spec.unencrypted",
		`url: "s3://b", unencrypted: true`:                                "",
		`url: "s3://b", encryption: {secretName: keys}`:                   "",
		`url: "s3://b", readOnly: true`:                                   "",
		`url: "volume://backups"`:                                         "",
	} {
		if out := apply(spec); !strings.Contains(out, want) || strings.Contains(out, "Warning") != (want != "") {
			t.Errorf("%s: want the warning %q, got: %s", spec, want, out)
		}
	}
}
