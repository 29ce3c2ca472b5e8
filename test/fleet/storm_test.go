//go:build envtest

package fleet

import (
	"cmp"
	"os"
	"slices"
	"strconv"
	"testing"
	"time"
)

// minStormSize exceeds the operator's workers.
const minStormSize = 70

// storm is a fleet in which one namespace has many clusters, the crowd, and each bystander has its own namespace.
type storm struct{ crowd, bystanders, all []*Cluster }

// TestFleetStorm disturbs many clusters at once. $QUORATE_STORM_CLUSTERS sets their number.
func TestFleetStorm(t *testing.T) {
	f := newFixture(t)
	size, err := strconv.Atoi(cmp.Or(os.Getenv("QUORATE_STORM_CLUSTERS"), strconv.Itoa(minStormSize)))
	if err != nil || size < minStormSize {
		t.Fatalf("QUORATE_STORM_CLUSTERS must be a number of at least %d", minStormSize)
	}
	s := storm{crowd: f.seed(size, "crowd"), bystanders: f.seed(5, "")}
	s.all = slices.Concat(s.crowd, s.bystanders)
	for _, step := range []struct {
		name string
		run  func(fixture, *Operator)
	}{
		{"lost members", s.loseMembers}, {"restart", s.restartOperator}, {"slow API server", s.slowAPIServer},
		{"hostile clusters", s.misbehave}, {"new version", s.updateVersion},
	} {
		t.Run(step.name, func(t *testing.T) {
			f := fixture{f.Fleet, t}
			for _, c := range s.all {
				c.SetBehavior(Healthy, 0, 1, 2)
				c.SetAgentDelay(0)
			}
			ResetStats(s.all...)
			operator := f.startOperator(OperatorOptions{})
			f.await("Ready", s.all, func(c *Cluster) bool { return c.WasObserved() && c.IsReady() })
			ResetStats(s.all...)
			step.run(f, operator)
		})
	}
}

// loseMembers lets the leader of each cluster in the crowd hang. None is replaced, and other tenants are still repaired.
func (s storm) loseMembers(f fixture, _ *Operator) {
	setBehavior(s.crowd, Hanging, 0)
	f.wantNotice(s.bystanders[0], stormNoticeLimit)
	f.await("the reports", s.crowd, (*Cluster).WasUnready)
	s.bystanders[1].SetBehavior(Corrupt, 1)
	f.await("a new member", s.bystanders[1:2], isRepaired)
	setBehavior(s.crowd, Healthy, 0)
	f.awaitReady(s.all)
	f.wantDisruptions(s.crowd, 0, 0)
	f.wantAlwaysReady(s.bystanders[2:])
}

// restartOperator makes all agents slow, so that the new operator needs several rounds of its workers. Clusters without
// a margin and other tenants must not wait for the healthy clusters of the crowd.
func (s storm) restartOperator(f fixture, operator *Operator) {
	healthy, endangered := s.crowd[:len(s.crowd)-5], s.crowd[len(s.crowd)-5:]
	setBehavior(endangered, Stopped, 2)
	f.await("the reports", endangered, (*Cluster).WasUnready)
	operator.Stop()
	ResetStats(s.all...)
	for _, c := range healthy {
		c.SetAgentDelay(2 * time.Second)
	}
	f.startOperator(OperatorOptions{})
	f.await("the first observation", s.all, func(c *Cluster) bool { return c.WasObserved() || c.WasUnready() })
	const share = 32 // These workers of the crowd start at the same time.
	for _, c := range slices.Concat(endangered, s.bystanders) {
		if ahead := count(healthy, func(h *Cluster) bool { return h.Stats().FirstRequest.Before(c.Stats().FirstRequest) }); ahead > share {
			f.t.Errorf("%s waited for %d healthy clusters of the crowd", c.Key, ahead)
		}
	}
	setBehavior(endangered, Healthy, 2)
	f.awaitReady(endangered)
	f.wantAlwaysReady(slices.Concat(healthy, s.bystanders))
	f.wantDisruptions(s.all, 0, 0)
}

// slowAPIServer delays every request while all workers of the crowd have something to write.
func (s storm) slowAPIServer(f fixture, operator *Operator) {
	operator.SetDelays(time.Second, time.Second)
	setBehavior(s.crowd, Stopped, 1)
	f.wantNotice(s.bystanders[0], 2*stormNoticeLimit)
	f.await("the reports", s.crowd, (*Cluster).WasUnready)
	f.awaitLeaseRenewals(operator, 1)
	f.wantAlwaysReady(s.bystanders[1:])
	f.wantDisruptions(s.all, 0, 0)
}

// misbehave lets clusters hang, lie and flap without end. The others are served, even in the same namespace.
func (s storm) misbehave(f fixture, _ *Operator) {
	neighbor, lying, flapping, hanging := s.crowd[0], s.crowd[1:4], s.crowd[4:7], s.crowd[7:]
	setBehavior(lying, Lying, 0, 1)
	setBehavior(lying, Stopped, 2) // The pod's event ends the idle period.
	setBehavior(flapping, Flapping, 0)
	setBehavior(hanging, Hanging, 0, 1, 2)
	f.await("the reports", s.crowd[1:], (*Cluster).WasUnready)
	f.wantNotice(s.bystanders[0], stormNoticeLimit)
	f.wantNotice(neighbor, 2*stormNoticeLimit)
	s.bystanders[1].SetBehavior(Corrupt, 2)
	f.await("a new member", s.bystanders[1:2], isRepaired)

	// Without the rest of the crowd, only a backoff can explain a pause.
	setBehavior(hanging[3:], Healthy, 0, 1, 2)
	f.awaitReady(hanging[3:])
	since, paused := time.Now(), map[*Cluster]bool{}
	f.await("slower polling", slices.Concat(lying, hanging[:3]), func(c *Cluster) bool {
		paused[c] = paused[c] || min(time.Since(since), time.Since(c.Stats().LastRequest)) > 5*time.Second
		return paused[c]
	})
	f.wantAlwaysReady(s.bystanders[2:])
	f.wantDisruptions(s.crowd, 0, 0)
}

// updateVersion rolls all clusters. The bystanders ask last, and must not finish last.
func (s storm) updateVersion(f fixture, _ *Operator) {
	f.updateVersion(slices.Concat(s.crowd, s.bystanders[1:]))
	f.wantNotice(s.bystanders[0], stormNoticeLimit)
	f.await("the bystanders' new version", s.bystanders[1:], isUpdated)
	if count(s.crowd, isUpdated) == len(s.crowd) {
		f.t.Error("the bystanders had to wait for the whole crowd")
	}
	f.updateVersion(s.bystanders[:1])
	f.await("the new version", s.all, isUpdated)
	f.wantDisruptions(s.all, Replicas, 0)
}
