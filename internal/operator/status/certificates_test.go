package status

import (
	"strings"
	"testing"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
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
		{Name: "one", Stage: state.RotationAnnounced, GracePeriodEnd: deadline}: "clients load their Secret again before " + deadline,
	} {
		var v View
		v.Observation.Record.ClusterID = 1
		v.Observation.Certificates.LostCAs = []string{"demo-client-ca"}
		v.Observation.Certificates.Rotation = &r
		if c, _ := readCondition(v, v1alpha1.ConditionCertificatesValid); !strings.Contains(c.Message, want) || !strings.Contains(c.Message, "demo-client-ca") {
			t.Errorf("%+v: the message is %q, want %q in it", r, c.Message, want)
		}
	}
}

// TestCertificatesOfAStalledCluster verifies that the message refers to Stalled when a name conflict keeps the planner
// from issuing certificates.
func TestCertificatesOfAStalledCluster(t *testing.T) {
	v := View{Decision: decision.Decision{Outcome: decision.OutcomeBlocked, Reason: reason.NameTaken}}
	v.Observation.Certificates.SecretsToIssue = []string{"demo-member-tls"}
	if _, got := readCondition(v, v1alpha1.ConditionCertificatesValid); !strings.HasSuffix(got.String(), "See condition Stalled.") {
		t.Errorf("the message is %q", got)
	}
}
