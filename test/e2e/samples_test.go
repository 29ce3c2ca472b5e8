//go:build e2e

package e2e

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/quorate/quorate/test/tier"
)

// TestSampleManifests verifies that the API server accepts every sample, and that etcdcluster.yaml creates a working
// cluster unmodified.
func TestSampleManifests(t *testing.T) {
	tier.Declare(t, 16*tier.Seconds)
	t.Parallel()
	ns := newNamespace(t)
	files, err := filepath.Glob(testEnv.repoPath("config", "samples", "*.yaml"))
	if err != nil {
		t.Fatal(err)
	}
	checked := 0
	for _, file := range files {
		if filepath.Base(file) == "kustomization.yaml" {
			continue
		}
		checked++
		kubectl(t, "-n", ns.name, "apply", "--dry-run=server", "-f", file)
	}
	if checked < 4 {
		t.Errorf("there are only %d samples in %v", checked, files)
	}
	clusterSample := testEnv.repoPath("config", "samples", "etcdcluster.yaml")
	if _, err := os.Stat(clusterSample); err != nil {
		t.Fatal(err)
	}
	kubectl(t, "-n", ns.name, "apply", "-f", clusterSample)
	c := &cluster{ns, "demo"}
	c.waitForReady()
	c.writeKeys("sample", 3).verify()
}
