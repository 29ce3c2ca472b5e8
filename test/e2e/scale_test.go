//go:build e2e

package e2e

import (
	"context"
	"fmt"
	"testing"
	"time"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/test/promise"
	"github.com/quorate/quorate/test/tier"
)

// TestScale verifies scaling 1 -> 3 -> 5 -> 3 -> 1 under constant load, through the spec and through kubectl scale.
// Before each scale-in, the highest ordinal is made the leader. No write fails or is lost, the cluster always has a
// leader, and the history is linearizable.
//
// It is not parallel, so that other tests do not affect its latency. With -short it is parallel and does not check latency.
func TestScale(t *testing.T) {
	tier.Declare(t, 73*tier.Seconds, tier.MainPath, tier.Scale)
	profile := loadProfile{10 * time.Millisecond, 300 * time.Millisecond, 3 * time.Second}
	if testing.Short() {
		t.Parallel()
		profile = lightLoad
	}
	c := newNamespace(t).createReadyCluster("demo", 1)
	id := c.waitForReady().Status.ClusterID
	l := c.startLoad(profile)
	l.waitForWrites(200) // record a baseline before scaling
	for _, step := range []struct {
		name     string
		replicas int32
		scale    func(int32)
	}{
		{"1 to 3", 3, c.scaleTo},
		{"3 to 5", 5, c.kubectlScale},
		{"5 to 3", 3, c.kubectlScale},
		{"3 to 1", 1, c.scaleTo},
	} {
		before := c.object().Spec.Replicas
		if step.replicas < before {
			l.startPhase("leader to the highest")
			c.moveLeaderInEtcd(c.memberName(int(before) - 1))
		}
		l.startPhase(step.name)
		step.scale(step.replicas)
		o := c.waitForReady()
		if o.Status.ClusterID != id {
			promise.Broken(t, "after %s the cluster is %s, it was %s", step.name, o.Status.ClusterID, id)
		}
		c.assertConverged(o)
	}
	if gap := l.stopAndVerify(); gap >= electionTimeout && !testing.Short() {
		t.Errorf("no write succeeded for %s: a leader was lost", gap)
	}
}

// TestScaleToNine verifies scaling to the maximum size and back. At each size, all members have the same data,
// including the earlier writes. It is not parallel, because nine members need two full CPUs.
func TestScaleToNine(t *testing.T) {
	tier.Declare(t, 31*tier.Seconds)
	c := newNamespace(t).createReadyCluster("demo", 5, withSoftSpread)
	id := c.waitForReady().Status.ClusterID
	keys := c.writeKeys("before", 20)
	for _, step := range []struct {
		replicas int32
		scale    func(int32)
	}{{7, c.scaleTo}, {9, c.kubectlScale}, {7, c.scaleTo}, {3, c.kubectlScale}} {
		step.scale(step.replicas)
		o := c.waitForReady()
		if o.Status.ClusterID != id {
			promise.Broken(t, "with %d members the cluster is %s, it was %s", step.replicas, o.Status.ClusterID, id)
		}
		c.assertConverged(o)
		keys.verify()
		c.assertHashesEqual()
	}
}

func withReplicas(n int32) clusterOption {
	return func(c *v1alpha1.EtcdCluster) { c.Spec.Replicas = n }
}

// scaleTo changes spec.replicas.
func (c *cluster) scaleTo(n int32) {
	c.t.Helper()
	c.update(withReplicas(n))
}

// kubectlScale changes spec.replicas through the scale subresource.
func (c *cluster) kubectlScale(n int32) {
	c.t.Helper()
	kubectl(c.t, "-n", c.namespace.name, "scale", "etcd/"+c.name, "--replicas", fmt.Sprint(n))
}

// moveLeaderInEtcd makes a member the leader, without waiting for the operator to notice.
func (c *cluster) moveLeaderInEtcd(member string) {
	c.t.Helper()
	target := c.dial(member)
	eventually(c.t, mediumTimeout, member+" leads", func(ctx context.Context) error {
		ctx, cancel := context.WithTimeout(ctx, callTimeout)
		defer cancel()
		status, err := target.Status(ctx, target.Endpoints()[0])
		if err != nil || status.Leader == status.Header.MemberId {
			return err
		}
		for id, name := range c.voters(target) {
			if id != status.Leader {
				continue
			}
			if _, err := c.dial(name).MoveLeader(ctx, status.Header.MemberId); err != nil {
				return err
			}
		}
		return fmt.Errorf("%x leads", status.Leader)
	})
}
