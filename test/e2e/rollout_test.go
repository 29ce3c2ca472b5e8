//go:build e2e

package e2e

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	eventsv1 "k8s.io/api/events/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/test/promise"
	"github.com/quorate/quorate/test/tier"
)

// TestConfigChange verifies that an etcd setting is rolled out to one member at a time, the leader last, without a
// failed write. Events describe the change.
func TestConfigChange(t *testing.T) {
	tier.Declare(t, 43*tier.Seconds, tier.MainPath, tier.Roll)
	t.Parallel()
	c := newNamespace(t).createReadyCluster("demo", 3)
	c.moveLeader(c.memberName(2)) // this member would restart first by ordinal
	before := c.identities()
	l := c.startLoad(lightLoad)
	l.startPhase("rollout")
	c.update(withSnapshotCount(5000))
	c.waitForReady()
	c.assertRolledOut(before, c.memberName(2))
	for name, p := range c.pods() {
		if !slices.Contains(p.Spec.Containers[0].Args, "--etcd=snapshot-count=5000") {
			t.Errorf("%s runs with %v", name, p.Spec.Containers[0].Args)
		}
	}
	c.waitForEvent("ValidateSpec", "spec.etcd.snapshotCount default -> 5000")
	c.waitForEvent("UpdateTemplate", "spec.etcd.snapshotCount default -> 5000")
	c.waitForEvent("RestartMember", "spec.etcd.snapshotCount default -> 5000")
	l.waitForWrites(20)
	l.stopAndVerify()
	c.assertConverged(c.waitForReady())
}

// TestOnlyMemberRestarts verifies that a rollout restarts a single member, which cannot transfer leadership, and that
// it keeps its ID and data.
func TestOnlyMemberRestarts(t *testing.T) {
	tier.Declare(t, 15*tier.Seconds)
	t.Parallel()
	c := newNamespace(t).createReadyCluster("demo", 1)
	keys := c.writeKeys("before", 20)
	before := c.identities()
	c.update(withSnapshotCount(5000))
	c.waitForReady()
	c.assertRolledOut(before, c.memberName(0))
	keys.verify()
}

// TestBadConfigRefused verifies that a setting that etcd rejects restarts no member and is reported with etcd's error.
// A corrected value is rolled out to all members.
func TestBadConfigRefused(t *testing.T) {
	tier.Declare(t, 41*tier.Seconds)
	t.Parallel()
	c := newNamespace(t).createReadyCluster("demo", 3)
	before := c.identities()
	withExtraConfig := func(key, value string) clusterOption {
		return func(o *v1alpha1.EtcdCluster) { o.Spec.Etcd.ExtraConfig = map[string]string{key: value} }
	}
	for _, setting := range [][2]string{{"feature-gates", "NoSuchGate=true"}, {"cors", "://no-scheme"}} {
		c.update(withExtraConfig(setting[0], setting[1]))
		c.waitFor("says that "+setting[0]+" is refused", func(o *v1alpha1.EtcdCluster) error {
			return checkCondition(o, o.Generation, v1alpha1.ConditionStalled, metav1.ConditionTrue, "BadConfig")
		})
		c.waitForStalled("BadConfig", setting[0], "does not accept", "Correct spec.etcd")
		if n := c.countRestarted(before); n > 0 {
			t.Errorf("%d members have restarted for %s", n, setting[0])
		}
		c.writeKeys("with "+setting[0], 10).verify()
	}
	c.update(withExtraConfig("max-concurrent-streams", "1000"))
	c.waitForReady()
	if n := c.countRestarted(before); n != 3 {
		t.Errorf("%d members have restarted, want all for the good value", n)
	}
	c.assertHashesEqual()
}

// TestRolloutWithOneMemberAway verifies that a rollout restarts no member while one is down for an unrelated reason,
// and completes once that member returns.
func TestRolloutWithOneMemberAway(t *testing.T) {
	tier.Declare(t, 65*tier.Seconds, tier.Kubelets)
	c := newNamespace(t).createReadyCluster("demo", 3)
	v := c.chooseVictim()
	w := c.startWriter(v.otherNode)
	heal := disruptNode(t, v.node, "cut", "heal")
	c.waitForFailover(v)
	before := c.identities()
	c.update(withSnapshotCount(5000))
	c.waitFor("waits for "+v.pod, func(o *v1alpha1.EtcdCluster) error {
		if text := formatConditions(o.Status.Conditions); !strings.Contains(text, "must restart") || !strings.Contains(text, v.pod) {
			return errors.New("no condition reports it")
		}
		return nil
	})
	w.waitForWrites(100)
	c.assertUnchanged(before)
	heal()
	c.waitForReady()
	if n := c.countRestarted(before); n != 3 {
		t.Errorf("%d members have restarted, want all", n)
	}
	w.verify(c.dial(v.pod))
	c.assertHashesEqual()
}

func withSnapshotCount(n int64) clusterOption {
	return func(o *v1alpha1.EtcdCluster) { o.Spec.Etcd.SnapshotCount = new(n) }
}

func withSupervisedUpdates(o *v1alpha1.EtcdCluster) { o.Spec.Update.Mode = v1alpha1.UpdateSupervised }

// countRestarted returns the number of members whose pod has been deleted or re-created.
func (c *cluster) countRestarted(before identities) (count int) {
	c.t.Helper()
	current := c.pods()
	for name, uid := range before.podUIDs {
		if current[name].UID != uid {
			count++
		}
	}
	return count
}

// assertRolledOut checks that all members restarted one at a time, the original leader last, and kept their IDs and PVCs.
func (c *cluster) assertRolledOut(before identities, leader string) {
	c.t.Helper()
	if n := c.countRestarted(before); n != len(before.podUIDs) {
		c.t.Errorf("%d of %d members have restarted", n, len(before.podUIDs))
	}
	if current := c.identities(); !maps.Equal(before.memberIDs, current.memberIDs) || !maps.Equal(before.pvcUIDs, current.pvcUIDs) {
		promise.Broken(c.t, "the members are %v on %v, they were %v on %v", current.memberIDs, current.pvcUIDs, before.memberIDs, before.pvcUIDs)
	}
	pods := slices.SortedFunc(maps.Values(c.pods()), func(a, b corev1.Pod) int {
		return cmp.Compare(createdAt(a), createdAt(b))
	})
	if last := pods[len(pods)-1].Name; last != leader {
		c.t.Errorf("%s was the last to restart, and %s led", last, leader)
	}
	for i := 1; i < len(pods); i++ {
		if readyAt := readySince(pods[i-1]); readyAt > createdAt(pods[i]) {
			c.t.Errorf("%s began at %d, before %s was ready at %d", pods[i].Name, createdAt(pods[i]), pods[i-1].Name, readyAt)
		}
	}
	for _, p := range pods {
		if n := p.Status.ContainerStatuses[0].RestartCount; n != 0 {
			c.t.Errorf("the container of %s restarted %d times", p.Name, n)
		}
	}
}

// createdAt returns the pod's creation time in Unix seconds.
func createdAt(p corev1.Pod) int64 { return p.CreationTimestamp.Unix() }

// readySince returns the time at which the pod became ready, in Unix seconds.
func readySince(p corev1.Pod) int64 {
	for _, c := range p.Status.Conditions {
		if c.Type == corev1.PodReady {
			return c.LastTransitionTime.Unix()
		}
	}
	return 0
}

// waitForEvent waits for an Event with the given action whose note contains the phrase.
func (c *cluster) waitForEvent(action, phrase string) {
	c.t.Helper()
	eventually(c.t, shortTimeout, fmt.Sprintf("an Event of %s says %q", action, phrase), func(ctx context.Context) error {
		list := &eventsv1.EventList{}
		if err := testEnv.List(ctx, list, inNamespace(c.namespace)); err != nil {
			return err
		}
		for _, e := range list.Items {
			if e.Action == action && strings.Contains(e.Note, phrase) {
				return nil
			}
		}
		return fmt.Errorf("none of %d Events matches", len(list.Items))
	})
}
