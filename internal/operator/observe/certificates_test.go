package observe

import (
	"testing"
	"time"

	"github.com/quorate/quorate/internal/lib/pki"
	"github.com/quorate/quorate/internal/operator/resource"
)

// TestRenewedEarly verifies that only renewals of valid certificates count as early. These can wait if the API server
// rejects them, but missing or expired certificates cannot.
func TestRenewedEarly(t *testing.T) {
	now := time.Date(2026, 12, 1, 0, 0, 0, 0, time.UTC)
	dueReport := func(kind pki.Kind, expiresIn time.Duration) pki.Report {
		return pki.Report{Kind: kind, Finding: pki.RenewDue, Usable: true, NotAfter: now.Add(expiresIn)}
	}
	for name, c := range map[string]struct {
		reports   []pki.Report
		wantEarly bool
	}{
		"all due":        {[]pki.Report{dueReport(pki.MemberTLS, time.Hour), dueReport(pki.OperatorTLS, time.Minute)}, true},
		"one expired":    {[]pki.Report{dueReport(pki.MemberTLS, time.Hour), dueReport(pki.OperatorTLS, -time.Minute)}, false},
		"one missing":    {[]pki.Report{dueReport(pki.MemberTLS, time.Hour), {Kind: pki.OperatorTLS, Finding: pki.Missing, Usable: true}}, false},
		"a CA is behind": {[]pki.Report{dueReport(pki.MemberTLS, time.Hour), {Kind: pki.PeerCA, Finding: pki.StaleBundle, Usable: true}}, true},
	} {
		if got := summarizeCertificates(pki.Assessment{Reports: c.reports}, pki.Plan{Cluster: "demo"}, now).StillValid; got != c.wantEarly {
			t.Errorf("%s: early is %t", name, got)
		}
	}
}

// TestOnlyAgeMakesCertificatesDue verifies that a certificate issued for another reason than age, for example for a
// restore, is not reported as a renewal.
func TestOnlyAgeMakesCertificatesDue(t *testing.T) {
	for finding, wantDue := range map[pki.Finding]bool{pki.RenewDue: true, pki.Missing: false, pki.Malformed: false, pki.WrongNames: false} {
		reports := []pki.Report{{Kind: pki.OperatorTLS, Finding: finding, Usable: true}}
		if got := summarizeCertificates(pki.Assessment{Reports: reports}, pki.Plan{Cluster: "demo"}, now); got.RenewalDue != wantDue || len(got.SecretsToIssue) != 1 {
			t.Errorf("%s: %+v", finding, got)
		}
	}
}

// TestOnlyControlCALeft verifies that the operator is locked out if its certificate is lost together with etcd's CAs.
func TestOnlyControlCALeft(t *testing.T) {
	p := resource.PKIPlan(newCluster(), []string{"cluster.local"})
	ca, err := pki.NewCA(p, pki.ControlCA, now)
	must(t, err)
	got := summarizeCertificates(pki.Assess(p, map[pki.Kind]pki.Content{pki.ControlCA: ca}, now), p, now)
	if !got.OperatorLockedOut || len(got.LostCAs) != 2 {
		t.Errorf("%+v", got)
	}
}
