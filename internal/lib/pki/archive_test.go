package pki_test

import (
	"testing"

	"github.com/quorate/quorate/internal/lib/pki"
	"github.com/quorate/quorate/internal/member/memberapi"
)

// TestArchiveCertificate verifies that the certificate comes and goes like an early renewal, and is not missed without its CA.
func TestArchiveCertificate(t *testing.T) {
	p := newPlan()
	secrets := newPKI(t, p, startTime)
	for _, p.IssueArchiveCert = range []bool{true, false} {
		if r := pki.Assess(p, secrets, startTime).ReportFor(pki.OperatorTLS); r.Finding != pki.RenewDue || !r.Usable {
			t.Fatalf("with IssueArchiveCert %v, the report is %+v", p.IssueArchiveCert, r)
		}
		secrets[pki.OperatorTLS] = mustIssue(t, p, pki.OperatorTLS, secrets, startTime)
		assertAllCurrent(t, p, secrets, startTime)
		cert := secrets[pki.OperatorTLS][pki.KeyArchiveCert]
		if (cert != nil) != p.IssueArchiveCert || cert != nil && parseCertificate(t, cert).Subject.CommonName != memberapi.ArchiveCommonName {
			t.Errorf("with IssueArchiveCert %v, the certificate is %q", p.IssueArchiveCert, cert)
		}
	}
	p.IssueArchiveCert = true
	delete(secrets, pki.ControlCA)
	mustIssue(t, p, pki.OperatorTLS, secrets, startTime)
	if r := pki.Assess(p, secrets, startTime).ReportFor(pki.OperatorTLS); r.Finding != pki.Current {
		t.Errorf("without the CA, the report is %+v", r)
	}
}
