//go:build e2e

package e2e

import (
	"fmt"
	"testing"

	"github.com/quorate/quorate/api/v1alpha1"
)

// hack/make/e2e.mk builds member images for these additional etcd versions.
const (
	previousPatchVersion = "3.7.2"
	version36            = "3.6.16"
	version35            = "3.5.35"
)

// TestUpgradePatch verifies an upgrade to the next patch release and back, without a failed write.
func TestUpgradePatch(t *testing.T) {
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
