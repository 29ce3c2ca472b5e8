//go:build e2e

package e2e

import (
	"context"
	"fmt"
	"path/filepath"
	"testing"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/test/tier"
)

// TestInstallYAML verifies that install.yaml alone installs Quorate, and that applying it again changes nothing.
// Uninstalling and reinstalling the operator restarts no member.
//
// It is not parallel, because it removes the operator that other tests use.
func TestInstallYAML(t *testing.T) {
	tier.Declare(t, 55*tier.Seconds, tier.Kubelets)
	manifests := buildInstallYAML(t)
	uninstallQuorate(t)
	installQuorate(t, "-f", manifests)
	c := newNamespace(t).createReadyCluster("demo", 1)
	keys, before := c.writeKeys("before", 20), c.identities()
	kubectl(t, "diff", "--server-side", "-f", manifests)

	kubectl(t, "delete", "-f", manifests, "-l", "app.kubernetes.io/component=operator", "--cascade=foreground")
	kubectl(t, "get", "namespace", systemNamespace)
	keys.verify()
	installQuorate(t, "-f", manifests)
	c.forceReconcile()
	c.assertUnchanged(before)
	keys.verify()
}

// buildInstallYAML generates install.yaml and returns its path.
func buildInstallYAML(t *testing.T) string {
	t.Helper()
	file := filepath.Join(t.TempDir(), "install.yaml")
	runMake(t, testEnv.root, "install-yaml", "INSTALL_YAML="+file)
	return file
}

// uninstallQuorate removes the suite's installation, CRDs included, until the test ends.
func uninstallQuorate(t *testing.T) {
	t.Helper()
	t.Cleanup(func() { installQuorate(t, "--force-conflicts", "-k", testEnv.repoPath("config/default")) })
	kubectl(t, "delete", "-k", testEnv.repoPath("config/default"))
}

// installQuorate runs kubectl apply with the arguments, and waits until only the new operator pod exists.
func installQuorate(t *testing.T, applyArgs ...string) {
	t.Helper()
	kubectl(t, append([]string{"apply", "--server-side"}, applyArgs...)...)
	kubectl(t, "wait", "crd", "-l", "app.kubernetes.io/name=quorate", "--for=condition=Established", "--timeout", mediumTimeout.String())
	kubectl(t, "-n", systemNamespace, "rollout", "status", "deployment", operatorName, "--timeout", mediumTimeout.String())
	(&namespace{t, systemNamespace}).waitForSingleOperator()
}

// waitForSingleOperator waits until the operator's previous pod is deleted, because that pod may still reconcile.
func (ns *namespace) waitForSingleOperator() {
	ns.t.Helper()
	eventually(ns.t, mediumTimeout, "the operator has one pod", func(ctx context.Context) error {
		pods, err := (&operator{namespace: ns}).listPods(ctx)
		if err == nil && len(pods) != 1 {
			err = fmt.Errorf("it has %d", len(pods))
		}
		return err
	})
}

// forceReconcile increments the generation and waits for Ready. This ensures that the running operator wrote the
// status, not its predecessor.
func (c *cluster) forceReconcile() {
	c.t.Helper()
	for _, paused := range []bool{true, false} {
		c.update(func(o *v1alpha1.EtcdCluster) { o.Spec.Paused = paused })
	}
	c.waitForReady()
}
