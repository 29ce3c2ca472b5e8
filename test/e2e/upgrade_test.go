//go:build e2e

package e2e

import (
	"fmt"
	"slices"
	"testing"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/test/tier"
)

// hack/make/e2e.mk builds member images for all published releases of etcd. The default image has etcdVersion.
var (
	etcdVersion          = publishedPatch("3.7", 0)
	previousPatchVersion = publishedPatch("3.7", 1)
	version36            = publishedPatch("3.6", 0)
	version35            = publishedPatch("3.5", 0)
)

// publishedPatch returns a published patch of a line. The newest has the age 0.
func publishedPatch(line string, age int) string {
	patches := slices.DeleteFunc(etcd.PublishedReleases(), func(v etcd.Version) bool { return v.Line() != line })
	return patches[len(patches)-1-age].String()
}

// TestRestartTakesNewestPatch verifies that a cluster on a line keeps its patch until a restart is requested, and then
// takes the newest in one rollout, without a failed write.
func TestRestartTakesNewestPatch(t *testing.T) {
	tier.Declare(t, 28*tier.Seconds, tier.OlderPatch)
	t.Parallel()
	c := newNamespace(t).createReadyCluster("demo", 3, withVersion(previousPatchVersion))
	before := c.identities()
	c.update(withVersion("3.7"))
	c.waitForEvent("UpdateMarks", previousPatchVersion)
	leader := c.waitForReady().Status.Leader
	c.assertUnchanged(before)
	assertContains(t, c.runPlugin("status", "demo"), etcdVersion+" is available")

	l := c.startLoad(lightLoad)
	l.startPhase("to " + etcdVersion)
	c.runPlugin("restart", "demo", "--yes")
	c.waitForVersion(etcdVersion)
	c.assertRolledOut(before, leader)
	l.waitForWrites(20)
	l.stopAndVerify()
}

// TestUpgradePatch verifies an upgrade to the next patch release and back, without a failed write.
func TestUpgradePatch(t *testing.T) {
	tier.Declare(t, 42*tier.Seconds, tier.UpgradeEtcd, tier.OlderPatch)
	t.Parallel()
	c := newNamespace(t).createReadyCluster("demo", 3, withVersion(previousPatchVersion))
	l := c.startLoad(lightLoad)
	for _, targetVersion := range []string{etcdVersion, previousPatchVersion} {
		before, leader := c.identities(), c.waitForReady().Status.Leader
		l.startPhase("to " + targetVersion)
		c.update(withVersion(targetVersion))
		c.waitForVersion(targetVersion)
		c.assertRolledOut(before, leader)
	}
	l.waitForWrites(20)
	l.stopAndVerify()
	c.assertConverged(c.waitForReady())
}

// TestOlderMinorVersions verifies that clusters of the older etcd minor versions can bootstrap, scale out, roll out a
// setting, replace a member and scale in.
func TestOlderMinorVersions(t *testing.T) {
	tier.Declare(t, 98*tier.Seconds, tier.OlderLines)
	t.Parallel()
	for _, release := range []string{version35, version36} {
		t.Run(release, func(t *testing.T) {
			t.Parallel()
			c := newNamespace(t).createReadyCluster("demo", 1, withVersion(release))
			keys := c.writeKeys("before", 20)
			c.scaleTo(3)
			c.waitForVersion(release)
			before, leader := c.identities(), c.waitForReady().Status.Leader
			c.update(withSnapshotCount(5000))
			c.waitForReady()
			c.assertRolledOut(before, leader)
			before = c.identities()
			c.deleteVolume(1)
			c.waitForReplacement(1, before)
			keys.verify()
			c.assertHashesEqual()
			c.scaleTo(1)
			c.assertConverged(c.waitForReady())
			keys.verify()
		})
	}
}

// waitForVersion waits until every member reports the etcd version and the cluster is ready.
func (c *cluster) waitForVersion(version string) {
	c.t.Helper()
	c.waitFor("runs "+version, func(o *v1alpha1.EtcdCluster) error {
		if o.Status.Version != version {
			return fmt.Errorf("status.version is %q", o.Status.Version)
		}
		for _, m := range o.Status.Members {
			if m.Version != version {
				return fmt.Errorf("%s runs %q", m.Name, m.Version)
			}
		}
		return checkReady(o)
	})
}
