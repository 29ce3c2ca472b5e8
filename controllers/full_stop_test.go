//go:build envtest

package controllers

import (
	"testing"

	admissionv1 "k8s.io/api/admissionregistration/v1"

	"github.com/quorate/quorate/internal/operator/plan/action"
)

// TestFullStopIsAnnounced verifies that the agents learn of a stop of all members, and that the announcement is withdrawn if no stop follows.
func TestFullStopIsAnnounced(t *testing.T) {
	t.Parallel()
	stop := action.ScaleStatefulSet{From: 3, To: 0}
	wantAnnounced := func(f *clusterFixture, want bool) {
		t.Helper()
		for _, a := range f.agents {
			if got := a.FullStopRequests(); len(got) == 0 || (got[len(got)-1].ValidForMillis > 0) != want {
				t.Errorf("%s got %+v, want a valid announcement: %t", a.Report().Member, got, want)
			}
		}
	}
	f := newClusterFixture(t, 3, nil)
	f.setHibernated(true)
	f.mustRunAction(stop)
	wantAnnounced(f, true)

	f.setHibernated(false) // The pods still run.
	f.mustRunAction(action.ScaleStatefulSet{From: 0, To: 3})
	wantAnnounced(f, false)

	f = newClusterFixture(t, 3, nil)
	f.setHibernated(true)
	f.requireTeamLabel("statefulsets", admissionv1.OperationAll)
	f.wantRejected(stop, teamRequired)
	wantAnnounced(f, false)
}
