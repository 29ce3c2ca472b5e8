//go:build e2e

package e2e

import (
	"context"
	"fmt"
	"strings"
	"sync"
	"testing"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/test/promise"
	"github.com/quorate/quorate/test/tier"
)

// TestRecoverFromSurvivor verifies recovery when, under load, one member's volume is wiped and another member stops
// and is declared lost. One EtcdRestore recovers the cluster with every write that the survivor acknowledged, but only
// after the lost member's pod is deleted. When the lost member's old data reappears, it forms no quorum and the member
// is replaced.
func TestRecoverFromSurvivor(t *testing.T) {
	tier.Declare(t, 149*tier.Seconds, tier.RecoverFromSurvivor)
	t.Parallel()
	c := newNamespace(t).createReadyCluster("demo", 3)
	clusterID, before := c.object().Status.ClusterID, c.identities()
	lostID := before.memberIDs[c.memberName(2)]
	load := c.startMemberLoad(0)
	release := c.stopMember(2)
	oldDataDir := t.TempDir()
	runCommand(t, "cp", "-a", c.volumeDir(2)+"/.", oldDataDir)
	load.waitForWrites(100)
	releaseWiped := c.stopMember(1)
	if err := wipeVolume(c.volumeDir(1)); err != nil {
		t.Fatal(err)
	}
	releaseWiped()
	load.stop()

	dryRun := c.createSurvivorRestore("dry", func(r *v1alpha1.EtcdRestore) { r.Spec.DryRun = true })
	c.waitForRestoreReason(dryRun, "DryRunBlocked", "could not begin", lostID)
	recovery := c.createSurvivorRestore("back")
	c.waitForRestoreReason(recovery, "QuorumLost", `"lostMembers":["`+lostID+`"]`)
	kubectl(t, "-n", c.namespace.name, "patch", "etcdrestore", "back", "--type=merge", "-p", `{"spec":{"lostMembers":["`+lostID+`"]}}`)
	c.waitForRestoreReason(recovery, "RecoveringFromSurvivor", c.memberName(2), "have stopped")
	if r := c.object().Status.Record.Restore; r == nil || r.Survivor != "" {
		promise.Broken(t, "a survivor was chosen while a pod of the lost member is there: %+v", r)
	}
	release()
	start := time.Now()
	c.waitForRestoreReason(recovery, "Complete")
	o := c.waitForReady()
	t.Logf("all voters back %.1f s after the lost member was out of reach", time.Since(start).Seconds())
	current := c.identities()
	if o.Status.ClusterID == clusterID || current.memberIDs[c.memberName(0)] == before.memberIDs[c.memberName(0)] ||
		current.memberIDs[c.memberName(1)] == before.memberIDs[c.memberName(1)] || current.memberIDs[c.memberName(2)] == lostID {
		promise.Broken(t, "cluster %s, members %v; before: %s, %v", o.Status.ClusterID, current.memberIDs, clusterID, before.memberIDs)
	}
	load.verify()

	releaseStale := c.stopMember(2)
	if err := wipeVolume(c.volumeDir(2)); err != nil {
		t.Fatal(err)
	}
	runCommand(t, "cp", "-a", oldDataDir+"/.", c.volumeDir(2))
	releaseStale()
	c.waitForReplacement(2, current)
	load.verify()
	c.assertConverged(c.waitForReady())
}

// TestQuorumLossSurvivor verifies that spec.quorumLoss.policy: Survivor recovers the cluster automatically, but only with
// evidence that the other members' data is lost.
func TestQuorumLossSurvivor(t *testing.T) {
	tier.Declare(t, 214*tier.Seconds)
	t.Parallel()
	c := newNamespace(t).createReadyCluster("demo", 3, func(c *v1alpha1.EtcdCluster) {
		c.Spec.QuorumLoss.Policy, c.Spec.QuorumLoss.After = v1alpha1.QuorumLossSurvivor, &v1alpha1.Duration{Duration: 10 * time.Second}
	})
	keys, before := c.writeKeys("before", 20), c.identities()
	release := c.stopMember(2)
	// Wipe the volume instead of deleting it, because a new volume could occupy the node that demo-2 returns to.
	releaseWiped := c.stopMember(1)
	if err := wipeVolume(c.volumeDir(1)); err != nil {
		t.Fatal(err)
	}
	releaseWiped()
	c.waitForStalled("QuorumLost", before.memberIDs[c.memberName(2)]+"]")
	if list := c.listRestores(); len(list) > 0 {
		t.Errorf("without the evidence there are %d EtcdRestores", len(list))
	}
	if err := wipeVolume(c.volumeDir(2)); err != nil {
		t.Fatal(err)
	}
	release()
	c.waitFor("is back", func(o *v1alpha1.EtcdCluster) error {
		if r := o.Status.Record.Restore; r == nil || r.CompletionTime == nil || r.Survivor != before.memberIDs[c.memberName(0)] {
			return fmt.Errorf("restore %+v", r)
		}
		return checkReady(o)
	})
	list := c.listRestores()
	if len(list) != 1 || !metav1.IsControlledBy(&list[0], c.object()) {
		t.Fatalf("there are %d EtcdRestores", len(list))
	}
	c.waitForRestoreReason(&list[0], "Complete")
	keys.verify()
	c.assertConverged(c.waitForReady())
}

func (c *cluster) listRestores() []v1alpha1.EtcdRestore {
	c.t.Helper()
	list := &v1alpha1.EtcdRestoreList{}
	if err := testEnv.List(callContext(c.t), list, client.InNamespace(c.namespace.name)); err != nil {
		c.t.Fatal(err)
	}
	return list.Items
}

// createSurvivorRestore creates an EtcdRestore that recovers the cluster from a surviving member.
func (c *cluster) createSurvivorRestore(name string, options ...func(*v1alpha1.EtcdRestore)) *v1alpha1.EtcdRestore {
	c.t.Helper()
	r := &v1alpha1.EtcdRestore{Name: name}
	r.Spec = v1alpha1.EtcdRestoreSpec{ClusterName: c.name, Source: v1alpha1.RestoreSourceSurvivor}
	r.Spec.ReplacesClusterID = c.object().Status.ClusterID
	for _, f := range options {
		f(r)
	}
	c.create(r)
	return r
}

// waitForRestoreReason waits until the EtcdRestore's Complete condition has the reason and its message contains every
// phrase.
func (c *cluster) waitForRestoreReason(r *v1alpha1.EtcdRestore, reason string, phrases ...string) {
	c.t.Helper()
	eventually(c.t, longTimeout, r.Name+" says "+reason, func(ctx context.Context) error {
		live := &v1alpha1.EtcdRestore{}
		if err := testEnv.Get(ctx, c.key(r.Name), live); err != nil {
			return err
		}
		got := meta.FindStatusCondition(live.Status.Conditions, v1alpha1.ConditionComplete)
		if got == nil || got.Reason != reason {
			return fmt.Errorf("it says %+v", got)
		}
		for _, phrase := range phrases {
			if !strings.Contains(got.Message, phrase) {
				return fmt.Errorf("%q is missing in %q", phrase, got.Message)
			}
		}
		return nil
	})
}

// memberLoad writes concurrently through one member until it is stopped, and records the acknowledged writes.
type memberLoad struct {
	keys    *keySet
	cancel  context.CancelFunc
	writers sync.WaitGroup
	mu      sync.Mutex
}

func (c *cluster) startMemberLoad(ordinal int) *memberLoad {
	c.t.Helper()
	ctx, cancel := context.WithCancel(context.Background())
	l := &memberLoad{keys: &keySet{c, "load", map[string]string{}}, cancel: cancel}
	etcd := c.dial(c.memberName(ordinal))
	for w := range 4 {
		l.writers.Go(func() {
			for i := 0; ctx.Err() == nil; i++ {
				key, value := fmt.Sprintf("load/%d-%d", w, i), fmt.Sprintf("%s-%d", c.namespace.name, i)
				putCtx, cancelPut := context.WithTimeout(ctx, time.Second)
				if _, err := etcd.Put(putCtx, key, value); err == nil {
					l.mu.Lock()
					l.keys.values[key] = value
					l.mu.Unlock()
				}
				cancelPut()
			}
		})
	}
	c.t.Cleanup(func() { l.stop() })
	l.waitForWrites(100)
	return l
}

func (l *memberLoad) count() int {
	l.mu.Lock()
	defer l.mu.Unlock()
	return len(l.keys.values)
}

// waitForWrites waits until count more writes are acknowledged.
func (l *memberLoad) waitForWrites(count int) {
	l.keys.c.t.Helper()
	start := l.count()
	eventually(l.keys.c.t, mediumTimeout, fmt.Sprintf("%d more writes are acknowledged", count), func(context.Context) error {
		if n := l.count(); n < start+count {
			return fmt.Errorf("%d, and %d before", n, start)
		}
		return nil
	})
}

func (l *memberLoad) stop() {
	l.cancel()
	l.writers.Wait()
}

// verify checks that etcd has every acknowledged write. Unacknowledged writes may be present too.
func (l *memberLoad) verify() {
	c := l.keys.c
	c.t.Helper()
	var got *clientv3.GetResponse
	eventually(c.t, mediumTimeout, "read the written keys", func(context.Context) (err error) {
		ctx, cancel := context.WithTimeout(context.Background(), callTimeout)
		defer cancel()
		got, err = c.client().Get(ctx, "load/", clientv3.WithPrefix())
		return err
	})
	found := map[string]string{}
	for _, kv := range got.Kvs {
		found[string(kv.Key)] = string(kv.Value)
	}
	for key, want := range l.keys.values {
		if found[key] != want {
			promise.Broken(c.t, "%s was acknowledged and is %q, not %q", key, found[key], want)
		}
	}
	c.t.Logf("%d writes were acknowledged, %d are there", len(l.keys.values), len(found))
}
