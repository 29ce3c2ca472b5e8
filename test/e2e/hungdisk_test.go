//go:build e2e

package e2e

import (
	"fmt"
	"testing"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/test/tier"
)

// TestDiskHangs verifies that another member takes over and clients continue when writes to the leader's disk hang
// while its process keeps running. The affected member is not replaced, and recovers when its disk responds again.
func TestDiskHangs(t *testing.T) {
	tier.Declare(t, 20*tier.Seconds, tier.Kubelets)
	t.Parallel()
	c := newNamespace(t).createReadyCluster("demo", 3)
	before, w := c.identities(), c.startWriter("")
	leader := c.waitForReady().Status.Leader
	volumeDir := c.volumeDir(c.ordinal(leader))
	runCommand(t, "fsfreeze", "--freeze", volumeDir)
	thawed := false
	thaw := func() {
		if !thawed {
			thawed = true
			runCommand(t, "fsfreeze", "--unfreeze", volumeDir)
		}
	}
	t.Cleanup(thaw)
	c.waitFor("is led by another member", func(o *v1alpha1.EtcdCluster) error {
		if o.Status.Leader == "" || o.Status.Leader == leader {
			return fmt.Errorf("%q leads", o.Status.Leader)
		}
		return nil
	})
	w.waitForWrites(20)
	thaw()
	c.waitForReady()
	c.assertUnchanged(before)
	w.verify(c.dial(leader))
	c.assertConverged(c.waitForReady())
}
