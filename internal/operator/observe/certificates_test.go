package observe

import (
	"testing"
	"time"

	"github.com/quorate/quorate/internal/lib/pki"
	"github.com/quorate/quorate/internal/operator/resource"
)

// What is issued early may wait while it is refused; what is missing or has expired may not.
func TestRenewedEarly(t *testing.T) {
	now := time.Date(2026, 12, 1, 0, 0, 0, 0, time.UTC)
	due := func(kind pki.Kind, end time.Duration) pki.Report {
		return pki.Report{Kind: kind, Finding: pki.RenewDue, Usable: true, NotAfter: now.Add(end)}
	}
	for name, c := range map[string]struct {
		reports []pki.Report
		early   bool
	}{
		"all due":        {[]pki.Report{due(pki.MemberTLS, time.Hour), due(pki.OperatorTLS, time.Minute)}, true},
		"one expired":    {[]pki.Report{due(pki.MemberTLS, time.Hour), due(pki.OperatorTLS, -time.Minute)}, false},
		"one missing":    {[]pki.Report{due(pki.MemberTLS, time.Hour), {Kind: pki.OperatorTLS, Finding: pki.Missing, Usable: true}}, false},
		"a CA is behind": {[]pki.Report{due(pki.MemberTLS, time.Hour), {Kind: pki.PeerCA, Finding: pki.StaleBundle, Usable: true}}, true},
	} {
		if got := assess(pki.Assessment{Reports: c.reports}, pki.Plan{Cluster: "demo"}, now).Early; got != c.early {
			t.Errorf("%s: early is %t", name, got)
		}
	}
}

// A restore needs one more certificate. That is no renewal.
func TestOnlyAgeMakesCertificatesDue(t *testing.T) {
	for finding, due := range map[pki.Finding]bool{pki.RenewDue: true, pki.Missing: false, pki.Malformed: false, pki.WrongNames: false} {
		reports := []pki.Report{{Kind: pki.OperatorTLS, Finding: finding, Usable: true}}
		if got := assess(pki.Assessment{Reports: reports}, pki.Plan{Cluster: "demo"}, now); got.Due != due || len(got.SecretsToIssue) != 1 {
			t.Errorf("%s: %+v", finding, got)
		}
	}
}

// A manifest with TLS over a cluster that had none finds only the authority of the control port. The operator
// is then without a certificate, and no pod starts: that is where the planner tells the cause.
func TestTLSOverPlaintext(t *testing.T) {
	p := resource.PKIPlan(cluster(), []string{"cluster.local"})
	ca, err := pki.NewCA(p, pki.ControlCA, now)
	must(t, err)
	if got := assess(pki.Assess(p, map[pki.Kind]pki.Content{pki.ControlCA: ca}, now), p, now); !got.OperatorLockedOut || len(got.LostAuthorities) != 2 {
		t.Errorf("%+v", got)
	}
}
