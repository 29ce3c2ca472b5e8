//go:build e2e

package e2e

import (
	"context"
	"fmt"
	"path/filepath"
	"testing"

	"github.com/quorate/quorate/api/v1alpha1"
)

// TestInstallYAML: one file installs Quorate on a Kubernetes that has nothing of it. Applying it again changes nothing.
// The operator is uninstalled and installed again, and no member restarts.
//
// It is not parallel: no other test has an operator meanwhile.
func TestInstallYAML(t *testing.T) {
	manifests := installYAML(t)
	withoutQuorate(t)
	install(t, "-f", manifests)
	c := newSpace(t).readyEtcd("demo", 1)
	keys, before := c.write("before", 20), c.identities()
	kubectl(t, "diff", "--server-side", "-f", manifests)

	kubectl(t, "delete", "-f", manifests, "-l", "app.kubernetes.io/component=operator", "--cascade=foreground")
	kubectl(t, "get", "namespace", systemNamespace)
	keys.verify()
	install(t, "-f", manifests)
	c.reconciled()
	c.same(before)
	keys.verify()
}

// installYAML writes the file, and returns its path.
func installYAML(t *testing.T) string {
	t.Helper()
	file := filepath.Join(t.TempDir(), "install.yaml")
	makeIn(t, world.root, "install-yaml", "INSTALL_YAML="+file)
	return file
}

// withoutQuorate removes the suite's installation, CRDs included, until the test ends.
func withoutQuorate(t *testing.T) {
	t.Helper()
	t.Cleanup(func() { install(t, "--force-conflicts", "-k", world.path("config/default")) })
	kubectl(t, "delete", "-k", world.path("config/default"))
}

// install applies manifests of Quorate, and waits until no other operator than theirs runs.
func install(t *testing.T, manifests ...string) {
	t.Helper()
	kubectl(t, append([]string{"apply", "--server-side"}, manifests...)...)
	kubectl(t, "wait", "crd", "-l", "app.kubernetes.io/name=quorate", "--for=condition=Established", "--timeout", medium.String())
	kubectl(t, "-n", systemNamespace, "rollout", "status", "deployment", operatorName, "--timeout", medium.String())
	(&space{t, systemNamespace}).oneOperator()
}

// oneOperator waits until the operator's former pod is gone. It may act until then.
func (s *space) oneOperator() {
	s.t.Helper()
	eventually(s.t, medium, "the operator has one pod", func(ctx context.Context) error {
		pods, err := (&operator{space: s}).ownPods(ctx)
		if err == nil && len(pods) != 1 {
			err = fmt.Errorf("it has %d", len(pods))
		}
		return err
	})
}

// reconciled waits until the operator that runs now calls the cluster Ready: the status may still be that of another one.
func (c *cluster) reconciled() {
	c.t.Helper()
	for _, paused := range []bool{true, false} {
		c.change(func(o *v1alpha1.EtcdCluster) { o.Spec.Paused = paused })
	}
	c.waitReady()
}
