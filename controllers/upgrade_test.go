//go:build envtest

package controllers

import (
	"context"
	"testing"

	"github.com/quorate/quorate/internal/lib/etcdclient/fake"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/operator/plan/action"
)

// TestPrepareForMinorVersion verifies that the actions start and end a running member's preparation for another etcd
// minor version.
func TestPrepareForMinorVersion(t *testing.T) {
	t.Parallel()
	f := newClusterFixture(t, 3, nil)
	f.mustRunAction(action.PrepareMember{Name: "demo-1", To: "3.6"})
	if _, observed := f.observeCluster(); observed.Observation.Members[1].Agent.Upgrade == nil ||
		observed.Observation.Members[1].Agent.Upgrade.To != "3.6" || observed.Observation.Members[0].Agent.Upgrade != nil {
		t.Errorf("the agents report %+v and %+v", observed.Observation.Members[0].Agent.Upgrade, observed.Observation.Members[1].Agent.Upgrade)
	}
	f.mustRunAction(action.EndPreparation{Name: "demo-1"})
	if _, observed := f.observeCluster(); observed.Observation.Members[1].Agent.Upgrade != nil {
		t.Errorf("the agent still reports %+v", observed.Observation.Members[1].Agent.Upgrade)
	}
	f.agents[2].UpdateReport(func(r *memberapi.Report) { r.Etcd = nil })
	f.wantRejected(action.PrepareMember{Name: "demo-2", To: "3.6"}, "does not run etcd")
}

// TestDowngradeAndCancel verifies that a downgrade is enabled and cancelled only if etcd responds with the recorded
// cluster ID.
func TestDowngradeAndCancel(t *testing.T) {
	t.Parallel()
	f := newClusterFixture(t, 3, nil)
	for range 2 {
		f.mustRunAction(action.Downgrade{To: "3.6"})
		if target := f.etcd.DowngradeTarget(); target != "3.6" {
			t.Errorf("the downgrade target is %q", target)
		}
	}
	c, observed := f.observeCluster()
	f.etcd.Fail("MemberList", fake.Before, context.DeadlineExceeded)
	f.wantRejectedOn(c, observed, action.CancelDowngrade{To: "3.6"}, "not yet")
	f.mustRunAction(action.CancelDowngrade{To: "3.6"})
	if target := f.etcd.DowngradeTarget(); target != "" {
		t.Errorf("the downgrade target is still %q", target)
	}
}
