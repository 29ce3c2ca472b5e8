//go:build e2e

package e2e

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	clientv3 "go.etcd.io/etcd/client/v3"
	eventsv1 "k8s.io/api/events/v1"
	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/test/cure"
	"github.com/quorate/quorate/test/tier"
)

// TestHistoryNeverFills verifies the default, with authentication on. A steady writer never reaches the quota, a burst
// that does is recovered from, and live keys cause a warning whose advice ends it.
func TestHistoryNeverFills(t *testing.T) {
	tier.Declare(t, 160*tier.Seconds)
	t.Parallel()
	c := newNamespace(t).createReadyCluster("demo", 3, withBackendQuota("16Mi"), withAuth(v1alpha1.AuthEnabled))
	before, client, value := c.identities(), c.client(), strings.Repeat("v", 32<<10)
	for _, puts := range []int{256, 144, 144} { // Each round brings the history above half of the quota. Together they exceed it.
		first := c.revision()
		for range puts {
			if _, err := client.Put(callContext(t), "filled/0", value); err != nil {
				t.Fatal(err)
			}
		}
		eventually(t, mediumTimeout, "less than half of the quota is history", func(ctx context.Context) error {
			if _, err := client.Get(ctx, "none", clientv3.WithRev(first+int64(puts)-248)); !errors.Is(err, rpctypes.ErrCompacted) {
				return errors.Join(errors.New("the old revision is not compacted"), err)
			}
			return nil
		})
	}
	c.waitForEvent("Compact", "Compacting the history")
	if _, err := client.Get(callContext(t), "none", clientv3.WithRev(c.revision()-64)); err != nil || len(c.defragmentationOrder()) > 0 {
		t.Errorf("reading the recent history: %v; defragmented: %v", err, c.defragmentationOrder())
	}
	if r := <-client.Watch(callContext(t), "filled/0", clientv3.WithRev(2)); !errors.Is(r.Err(), rpctypes.ErrCompacted) {
		t.Errorf("a watcher behind the compaction got %v", r.Err())
	}

	c.fillDatabase(1)
	c.writeKeys("again", 3).verify()
	c.waitForReady()
	c.assertUnchanged(before)

	client = c.client()
	for i := range 350 {
		c.put(client, fmt.Sprintf("filled/%d", i), value)
	}
	c.waitFor("the status warns", func(o *v1alpha1.EtcdCluster) error {
		if got := formatConditions(o.Status.Conditions); !strings.Contains(got, "To get a larger quota, set spec.etcd.quotaBackend to 32Mi") {
			return errors.New(got)
		}
		return nil
	})
	c.update(withBackendQuota("32Mi"))
	if got := formatConditions(c.waitForReady().Status.Conditions); strings.Contains(got, "Live keys") {
		t.Errorf("the warning stays: %s", got)
	}
}

// TestNoSpace verifies that the status reports a database that old revisions fill. Once the spec allows compaction, etcd accepts
// writes again without a restart.
func TestNoSpace(t *testing.T) {
	tier.Declare(t, 66*tier.Seconds)
	t.Parallel()
	c := newNamespace(t).createReadyCluster("demo", 3, withBackendQuota("16Mi"), withCompaction(v1alpha1.CompactNever))
	before := c.identities()
	c.fillUntilMessage("Once there is room", func(n int64) string { return fmt.Sprintf("filled/%d", n%4) })
	stalled := c.waitForStalled("NoSpace", "spec.maintenance.compaction.policy", "spec.etcd.quotaBackend")
	enable := cure.Follow(t, advice.EnableCompaction).Reached(readMessage(stalled, v1alpha1.ConditionStalled))
	c.runPrinted(enable.Command())
	c.writeKeys("again", 3).verify()
	enable.Cured(readyCondition(c.waitForReady()).Reason)
	c.assertUnchanged(before)
	c.assertHashesEqual()
}

// TestRestoreAboveQuota recovers with a manifest that lacks a later increase of the quota. The status must say so before a write fails.
func TestRestoreAboveQuota(t *testing.T) {
	tier.Declare(t, 39*tier.Seconds)
	t.Parallel()
	ns := newNamespace(t)
	ns.create(newBackupPVC(), newPVCStore())
	c := ns.createReadyCluster("demo", 1, withBackendQuota("64Mi"))
	client, value := c.client(), strings.Repeat("v", 256<<10)
	for i := range 80 {
		c.put(client, fmt.Sprintf("filled/%d", i), value)
	}
	keys, revision := c.writeKeys("before", 3), c.revision()
	c.createBackup("first", pvcStore).waitForComplete()

	restored := ns.createCluster("restored", 3, withBackendQuota("16Mi"), withBootstrapFrom(v1alpha1.BackupSelector{BackupName: "first"}))
	restored.waitForStalled("NoSpace", "spec.etcd.quotaBackend to 32Mi")
	restored.update(withBackendQuota("32Mi"))
	restored.waitForReady()
	restored.assertRestored(keys, revision)
	restored.writeKeys("after", 3).verify()
}

// TestDefragment verifies that the members are defragmented one at a time, the leader last, while clients write.
func TestDefragment(t *testing.T) {
	tier.Declare(t, 31*tier.Seconds)
	t.Parallel()
	c := newNamespace(t).createReadyCluster("demo", 3, func(o *v1alpha1.EtcdCluster) {
		o.Spec.Maintenance.Defragmentation = v1alpha1.Defragmentation{
			Policy: v1alpha1.DefragmentWhenFull, FreePercent: new(int32(50)), MinFree: new(resource.MustParse("8Mi")),
		}
	})
	client := c.client()
	value := strings.Repeat("v", 256<<10)
	for i := range 80 {
		c.put(client, fmt.Sprintf("filled/%d", i), value)
	}
	if _, err := client.Delete(callContext(t), "filled/", clientv3.WithPrefix()); err != nil {
		t.Fatal(err)
	}
	if _, err := client.Compact(callContext(t), c.revision(), clientv3.WithCompactPhysical()); err != nil {
		t.Fatal(err)
	}
	before, leader := c.identities(), c.waitForReady().Status.Leader
	w := c.startWriter(c.pod(leader).Spec.NodeName)
	c.update(func(o *v1alpha1.EtcdCluster) {
		o.Spec.Maintenance.Defragmentation.Policy = v1alpha1.DefragmentWhenNeeded
	})
	for _, member := range c.memberNames() {
		member := c.dial(member)
		eventually(t, mediumTimeout, "the database shrinks", func(ctx context.Context) error {
			s, err := member.Status(ctx, member.Endpoints()[0])
			if err == nil && s.DbSize > 12<<20 {
				return fmt.Errorf("it has %d bytes, of which %d are in use", s.DbSize, s.DbSizeInUse)
			}
			return err
		})
	}
	c.waitForReady()
	w.waitForWrites(20)
	w.verify(c.client())
	c.assertUnchanged(before)
	if order := c.defragmentationOrder(); len(order) != 3 || order[2] != leader {
		t.Errorf("the defragmentation order was %v, and %s was the leader", order, leader)
	}
	c.assertHashesEqual()
}

func withCompaction(policy v1alpha1.CompactionPolicy) clusterOption {
	return func(o *v1alpha1.EtcdCluster) { o.Spec.Maintenance.Compaction.Policy = policy }
}

func withBackendQuota(size string) clusterOption {
	return func(o *v1alpha1.EtcdCluster) { o.Spec.Etcd.QuotaBackend = new(resource.MustParse(size)) }
}

// fillDatabase overwrites keyCount keys repeatedly until etcd has no space left.
func (c *cluster) fillDatabase(keyCount int) {
	c.t.Helper()
	client, value := c.client(), strings.Repeat("v", 256<<10)
	for i := range 1000 {
		_, err := client.Put(callContext(c.t), fmt.Sprintf("filled/%d", i%keyCount), value)
		if errors.Is(err, rpctypes.ErrNoSpace) {
			return
		}
		if err != nil {
			c.t.Fatalf("fill the database: %v", err)
		}
	}
	c.t.Fatal("the database is not full after 250 MiB")
}

// fillUntilMessage writes until a condition contains the phrase. It continues after a rejected write, because the
// operator may reclaim some space first.
func (c *cluster) fillUntilMessage(phrase string, key func(n int64) string) {
	c.t.Helper()
	client, value, n := c.client(), strings.Repeat("v", 256<<10), int64(0)
	c.waitFor("etcd is full, and says "+phrase, func(o *v1alpha1.EtcdCluster) error {
		if strings.Contains(formatConditions(o.Status.Conditions), phrase) {
			return nil
		}
		for range 16 {
			n++
			if _, err := client.Put(callContext(c.t), key(n), value); err != nil {
				return err
			}
		}
		return errors.New("etcd still writes")
	})
}

// put writes a key and retries on errors.
func (c *cluster) put(client *clientv3.Client, key, value string) {
	c.t.Helper()
	eventually(c.t, mediumTimeout, "write "+key, func(ctx context.Context) error {
		_, err := client.Put(ctx, key, value)
		return err
	})
}

// defragmentationOrder returns the member names in the Defragment Events, oldest first.
func (c *cluster) defragmentationOrder() []string {
	c.t.Helper()
	list := &eventsv1.EventList{}
	if err := testEnv.List(callContext(c.t), list, inNamespace(c.namespace)); err != nil {
		c.t.Fatal(err)
	}
	events := slices.DeleteFunc(list.Items, func(e eventsv1.Event) bool { return e.Action != "Defragment" })
	slices.SortFunc(events, func(a, b eventsv1.Event) int { return a.EventTime.Compare(b.EventTime.Time) })
	var names []string
	for _, e := range events {
		name, _, _ := strings.Cut(e.Note, " ")
		names = append(names, name)
	}
	return names
}
