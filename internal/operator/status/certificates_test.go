package status

import (
	"strings"
	"testing"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/operator/plan"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// While lost authorities are replaced Ready says nothing of them, and clients have a deadline as in any rotation.
func TestLostAuthorityIsBeingReplaced(t *testing.T) {
	const until = "2026-12-27T02:00:00Z"
	for r, want := range map[state.Rotation]string{
		{Name: "one", Stage: state.RotationNotBegun}:                "See condition Ready.",
		{Name: "one", Stage: state.RotationAnnounced}:               "are being replaced (rotate-ca=one).",
		{Name: "one", Stage: state.RotationAnnounced, Until: until}: "Clients must load ca.crt from their Secret again before " + until,
	} {
		var v View
		v.Observation.Record.ClusterID = 1
		v.Observation.Certificates.LostAuthorities = []string{"demo-client-ca"}
		v.Observation.Certificates.Rotation = &r
		if got := certificatesValid(v).Message; !strings.Contains(got, want) || !strings.Contains(got, "demo-client-ca") {
			t.Errorf("%+v: the message is %q, want %q in it", r, got, want)
		}
	}
}

// A name conflict stops the planner before it issues anything.
func TestCertificatesOfAStalledCluster(t *testing.T) {
	v := View{Decision: plan.Decision{Outcome: plan.OutcomeBlocked, Reason: reason.NameTaken}}
	v.Observation.Certificates.SecretsToIssue = []string{"demo-member-tls"}
	if got := certificatesValid(v).Message; !strings.HasSuffix(got, "See condition Stalled.") {
		t.Errorf("the message is %q", got)
	}
}
