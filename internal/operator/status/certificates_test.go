package status

import (
	"strings"
	"testing"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/operator/plan/decision"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// TestLostCAIsBeingReplaced verifies that CertificatesValid describes the rotation that replaces lost CAs,
// including the deadline for clients. Ready does not mention the lost CAs during that time.
func TestLostCAIsBeingReplaced(t *testing.T) {
	const deadline = "2026-12-27T02:00:00Z"
	for r, want := range map[state.Rotation]string{
		{Name: "one", Stage: state.RotationNotStarted}:                          "See condition Ready.",
		{Name: "one", Stage: state.RotationAnnounced}:                           "are being replaced (rotate-ca=one).",
		{Name: "one", Stage: state.RotationAnnounced, GracePeriodEnd: deadline}: "Clients must load ca.crt from their Secret again before " + deadline,
	} {
		var v View
		v.Observation.Record.ClusterID = 1
		v.Observation.Certificates.LostCAs = []string{"demo-client-ca"}
		v.Observation.Certificates.Rotation = &r
		if got := certificatesValidCondition(v).Message; !strings.Contains(got, want) || !strings.Contains(got, "demo-client-ca") {
			t.Errorf("%+v: the message is %q, want %q in it", r, got, want)
		}
	}
}

// TestCertificatesOfAStalledCluster verifies that the message refers to Stalled when a name conflict keeps the planner
// from issuing certificates.
func TestCertificatesOfAStalledCluster(t *testing.T) {
	v := View{Decision: decision.Decision{Outcome: decision.OutcomeBlocked, Reason: reason.NameTaken}}
	v.Observation.Certificates.SecretsToIssue = []string{"demo-member-tls"}
	if got := certificatesValidCondition(v).Message; !strings.HasSuffix(got, "See condition Stalled.") {
		t.Errorf("the message is %q", got)
	}
}
