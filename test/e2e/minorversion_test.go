//go:build e2e

package e2e

import (
	"context"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/test/promise"
	"github.com/quorate/quorate/test/tier"
)

// TestUpgradeTwoMinors verifies that one edit upgrades 3.5 to 3.7 under load, with a linearizable history and a feature
// gate that 3.6 does not have. A watch can resume from before the upgrade, and no copy of the database is left.
func TestUpgradeTwoMinors(t *testing.T) {
	tier.Declare(t, 71*tier.Seconds, tier.OlderLines)
	t.Parallel()
	c := newNamespace(t).createReadyCluster("demo", 3, withVersion(version35))
	l := c.startLoad(lightLoad)
	before, startRevision := c.identities(), c.revision()
	l.startPhase("to " + etcdVersion)
	c.update(withVersion(etcdVersion), func(o *v1alpha1.EtcdCluster) {
		o.Spec.Etcd.ExtraConfig = map[string]string{"feature-gates": "FastLeaseKeepAlive=true"}
	})
	c.waitForVersionPath(version36, etcdVersion)
	leader := c.waitForVersionPath(etcdVersion).Status.Leader
	c.waitForVersion(etcdVersion)
	c.waitForVersionPath()
	c.assertRolledOut(before, leader)
	c.assertWatchResumes(startRevision)
	c.waitForEvent("PrepareMember", "readable by 3.6")
	c.waitForEvent("PrepareMember", "readable by 3.7")
	c.waitForSnapshotCleanup()
	l.waitForWrites(20)
	l.stopAndVerify()
	c.assertHashesEqual()
	c.assertConverged(c.waitForReady())
}

// TestUpgradeWithOneMemberDown verifies that a minor version upgrade names the member that is down and restarts no
// member until it returns.
func TestUpgradeWithOneMemberDown(t *testing.T) {
	tier.Declare(t, 31*tier.Seconds, tier.OlderLines)
	t.Parallel()
	c := newNamespace(t).createReadyCluster("demo", 3, withVersion(version36))
	keys := c.writeKeys("before", 20)
	release := c.stopMember(1)
	before := c.identities()
	c.update(withVersion(etcdVersion))
	c.waitFor("waits for demo-1", func(o *v1alpha1.EtcdCluster) error {
		if text := formatConditions(o.Status.Conditions); !strings.Contains(text, "once every voter is healthy") || !strings.Contains(text, "demo-1") {
			return fmt.Errorf("no condition reports it: %s", text)
		}
		return nil
	})
	c.writeKeys("meanwhile", 5).verify()
	c.assertUnchanged(before)
	release()
	c.waitForVersion(etcdVersion)
	c.waitForSnapshotCleanup()
	keys.verify()
	c.assertHashesEqual()
}

// TestDowngrade37to36 verifies a minor version downgrade through etcd's downgrade API, without a failed write. A
// downgrade that is canceled before the first restart is undone completely.
func TestDowngrade37to36(t *testing.T) {
	tier.Declare(t, 56*tier.Seconds, tier.OlderLines)
	t.Parallel()
	c := newNamespace(t).createReadyCluster("demo", 3)
	l := c.startLoad(lightLoad)
	before := c.identities()
	c.update(withVersion(version36), withSupervisedUpdates)
	c.waitFor("asks before the first restart", func(o *v1alpha1.EtcdCluster) error {
		return checkCondition(o, o.Generation, v1alpha1.ConditionStalled, "True", "AwaitingApproval")
	})
	if got := c.storageVersion(); got != "3.6" {
		t.Errorf("the storage version is %s", got)
	}
	c.update(withVersion(etcdVersion), func(o *v1alpha1.EtcdCluster) { o.Spec.Update.Mode = v1alpha1.UpdateAutomatic })
	c.waitForReady()
	c.assertUnchanged(before)
	eventually(t, mediumTimeout, "the storage version returns to 3.7", func(context.Context) error {
		if got := c.storageVersion(); got != "3.7" {
			return fmt.Errorf("it is %s", got)
		}
		return nil
	})
	c.waitForSnapshotCleanup()

	leader, startRevision := c.waitForReady().Status.Leader, c.revision()
	l.startPhase("to " + version36)
	c.update(withVersion(version36))
	c.waitForVersion(version36)
	c.assertRolledOut(before, leader)
	c.assertWatchResumes(startRevision)
	c.waitForSnapshotCleanup()
	l.waitForWrites(20)
	l.stopAndVerify()
	c.assertHashesEqual()
	c.assertConverged(c.waitForReady())
}

// TestDowngradeTwoMinors verifies that one edit downgrades 3.7 to 3.5, with a setting that has another name in 3.6.
func TestDowngradeTwoMinors(t *testing.T) {
	tier.Declare(t, 23*tier.Seconds, tier.OlderLines)
	t.Parallel()
	c := newNamespace(t).createReadyCluster("demo", 1)
	keys := c.writeKeys("before", 10)
	c.update(withVersion(version35), func(o *v1alpha1.EtcdCluster) {
		o.Spec.Etcd.ExtraConfig = map[string]string{"experimental-compaction-batch-limit": "500"}
	})
	c.waitForVersionPath(version36, version35)
	c.waitForVersion(version35)
	c.waitForSnapshotCleanup()
	keys.verify()
}

// waitForVersionPath waits until the status names these versions and a leader.
func (c *cluster) waitForVersionPath(versions ...string) *v1alpha1.EtcdCluster {
	c.t.Helper()
	return c.waitFor(fmt.Sprint("has the version path ", versions), func(o *v1alpha1.EtcdCluster) error {
		if !slices.Equal(o.Status.VersionPath, versions) || o.Status.Leader == "" {
			return fmt.Errorf("status.versionPath is %v, and the leader is %q", o.Status.VersionPath, o.Status.Leader)
		}
		return nil
	})
}

// revision returns etcd's current revision.
func (c *cluster) revision() int64 {
	c.t.Helper()
	got, err := c.client().Get(callContext(c.t), "\x00", clientv3.WithCountOnly())
	if err != nil {
		c.t.Fatalf("ask for the revision: %v", err)
	}
	return got.Header.Revision
}

// assertWatchResumes checks that a watch on each member delivers every revision from startRevision to the current one
// exactly once.
func (c *cluster) assertWatchResumes(startRevision int64) {
	c.t.Helper()
	current := c.revision()
	for _, member := range c.memberNames() {
		next := startRevision
		ctx := callContext(c.t)
		for resp := range c.dial(member).Watch(ctx, "", clientv3.WithPrefix(), clientv3.WithRev(startRevision)) {
			if err := resp.Err(); err != nil {
				c.t.Fatalf("watch %s since %d: %v", member, startRevision, err)
			}
			for _, e := range resp.Events {
				if e.Kv.ModRevision != next {
					promise.Broken(c.t, "%s reports revision %d after %d", member, e.Kv.ModRevision, next-1)
					c.t.FailNow()
				}
				next++
			}
			if next > current {
				break
			}
		}
		if next <= current {
			c.t.Errorf("%s reports no event after revision %d, and the present one is %d", member, next-1, current)
		}
	}
}

// storageVersion returns the storage version of any ready member, such as "3.6".
func (c *cluster) storageVersion() string {
	c.t.Helper()
	client := c.client()
	got, err := client.Status(callContext(c.t), client.Endpoints()[0])
	if err != nil {
		c.t.Fatalf("ask a member for its status: %v", err)
	}
	return strings.TrimSuffix(got.StorageVersion, ".0")
}

// waitForSnapshotCleanup waits until no volume holds a snapshot from before a version change.
func (c *cluster) waitForSnapshotCleanup() {
	c.t.Helper()
	c.waitForReady()
	for ordinal := range c.memberNames() {
		volumeDir := c.volumeDir(ordinal)
		eventually(c.t, shortTimeout, "no snapshot is left on "+volumeDir, func(context.Context) error {
			files, err := filepath.Glob(filepath.Join(volumeDir, "before-*"))
			if err == nil && len(files) > 0 {
				return fmt.Errorf("%v", files)
			}
			return err
		})
	}
}
