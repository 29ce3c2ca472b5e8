//go:build e2e

package e2e

import (
	"fmt"
	"testing"

	"github.com/quorate/quorate/api/v1alpha1"
)

// TestDiskHangs: the leader's disk answers no write any more, as failing ones do, and its process
// lives on. Another member leads, clients go on, and nothing is taken from the one that hangs: once
// its disk answers again, it is who it was.
func TestDiskHangs(t *testing.T) {
	t.Parallel()
	c := newSpace(t).readyEtcd("demo", 3)
	before, w := c.identities(), c.writer("")
	leader := c.waitReady().Status.Leader
	disk := c.disk(c.ordinal(leader))
	run(t, "fsfreeze", "--freeze", disk)
	thawed := false
	thaw := func() {
		if !thawed {
			thawed = true
			run(t, "fsfreeze", "--unfreeze", disk)
		}
	}
	t.Cleanup(thaw)
	c.await("is led by another member", func(o *v1alpha1.EtcdCluster) error {
		if o.Status.Leader == "" || o.Status.Leader == leader {
			return fmt.Errorf("%q leads", o.Status.Leader)
		}
		return nil
	})
	w.progress(20)
	thaw()
	c.waitReady()
	c.same(before)
	w.verify(c.dial(leader))
	c.settled(c.waitReady())
}
