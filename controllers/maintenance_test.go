//go:build envtest

package controllers

import (
	"slices"
	"testing"

	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/operator/plan/action"
)

// TestDefragment verifies that a member is defragmented only if it has the observed ID and is not the leader.
func TestDefragment(t *testing.T) {
	t.Parallel()
	f := newClusterFixture(t, 3, nil)
	f.wantRejected(action.Defragment{Name: "demo-0", ID: 0xa0}, "demo-0 leads")
	f.wantRejected(action.Defragment{Name: "demo-1", ID: 0xa2}, "demo-1")
	f.agents[1].updateReport(func(r *memberapi.Report) {
		e := *r.Etcd
		e.MemberID = 0xaf
		r.Etcd = &e
	})
	f.wantRejected(action.Defragment{Name: "demo-1", ID: 0xa1}, "does not run as a1")
	f.mustRunAction(action.Defragment{Name: "demo-2", ID: 0xa2})
	_, observed := f.observeCluster()
	for i, m := range observed.Observation.Members {
		if m.Agent.Etcd.Defragmenting != (i == 2) {
			t.Errorf("%s is defragmenting: %t", m.Name, m.Agent.Etcd.Defragmenting)
		}
	}
}

// TestCompactAndDisarm verifies that the actions compact etcd and disarm its NOSPACE alarms.
func TestCompactAndDisarm(t *testing.T) {
	t.Parallel()
	f := newClusterFixture(t, 3, nil)
	f.mustRunAction(action.Compact{Revision: 5})
	f.mustRunAction(action.DisarmNoSpace{IDs: []etcd.MemberID{0xa0, 0xa2}})
	calls := f.etcd.Calls()
	for _, want := range []string{"Compact 5", "DisarmNoSpace a0", "DisarmNoSpace a2"} {
		if !slices.Contains(calls, want) {
			t.Errorf("the etcd calls are %v, want %s", calls, want)
		}
	}
}
