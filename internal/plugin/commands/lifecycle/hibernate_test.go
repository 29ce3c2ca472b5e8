package lifecycle

import (
	"testing"

	"github.com/quorate/quorate/internal/plugin/etcdcluster"
	"github.com/quorate/quorate/internal/plugin/exit"
	"github.com/quorate/quorate/internal/plugin/plugintest"
)

// TestHibernationReverted verifies that hibernate and wake fail if spec.hibernated is reverted while they wait.
func TestHibernationReverted(t *testing.T) {
	c := plugintest.NewCluster("")
	_, err := isHibernationApplied(c, true)
	plugintest.RequireExitCode(t, err, exit.Failed, "spec.hibernated was set back to false")
	c.Spec.Hibernated = true
	_, err = isHibernationApplied(c, false)
	plugintest.RequireExitCode(t, err, exit.Failed, "spec.hibernated was set back to true")
	if done, err := isHibernationApplied(c, true); done || err != nil {
		t.Errorf("while hibernation is in progress: %v, %v", done, err)
	}
	plugintest.RequireExitCode(t, etcdcluster.CheckActive(c), exit.Stalled, "kubectl quorate wake demo")
	c.Spec.Hibernated, c.Spec.Paused = false, true
	plugintest.RequireExitCode(t, etcdcluster.CheckActive(c), exit.Stalled, "spec.paused", "patch etcdcluster.etcd.quorate.dev demo")
}
