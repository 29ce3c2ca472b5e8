package pki_test

import (
	"bytes"
	"strings"
	"testing"

	"github.com/quorate/quorate/internal/lib/pki"
)

// TestIssueKeepsWhatItCannotSign verifies that a leaf whose CA cannot sign stays unchanged while the other leaves are
// renewed.
func TestIssueKeepsWhatItCannotSign(t *testing.T) {
	p := newPlan()
	secrets := newPKI(t, p, startTime)
	delete(secrets[pki.PeerCA], "tls.key")
	later := startTime.Add(70 * day)
	renewed := mustIssue(t, p, pki.MemberTLS, secrets, later)
	for _, key := range []string{"peer.crt", "peer.key", "peer-ca.crt"} {
		if !bytes.Equal(renewed[key], secrets[pki.MemberTLS][key]) {
			t.Errorf("%s changed", key)
		}
	}
	if bytes.Equal(renewed["server.crt"], secrets[pki.MemberTLS]["server.crt"]) {
		t.Error("server.crt was not renewed")
	}
	delete(secrets, pki.MemberTLS)
	if _, err := pki.Issue(p, pki.MemberTLS, secrets, later); err == nil || !strings.Contains(err.Error(), "demo-peer-ca cannot sign") {
		t.Errorf("issued without a CA: %v", err)
	}
}

// TestLeafEndsWithItsCA verifies that a leaf issued in the last months of a CA expires with the CA, and is not renewed
// repeatedly.
func TestLeafEndsWithItsCA(t *testing.T) {
	p := newPlan()
	secrets := newPKI(t, p, startTime)
	nearExpiry := startTime.Add(pki.CAValidity - 30*day)
	secrets[pki.ClientTLS] = mustIssue(t, p, pki.ClientTLS, secrets, nearExpiry)
	if got, want := parseCertificate(t, secrets[pki.ClientTLS]["tls.crt"]).NotAfter, startTime.Add(pki.CAValidity); !got.Equal(want) {
		t.Errorf("ends %s, want %s", got, want)
	}
	if r := pki.Assess(p, secrets, nearExpiry.Add(29*day)).ReportFor(pki.ClientTLS); r.Finding != pki.Current {
		t.Errorf("a day before the CA's end: %s", r.Finding)
	}
}
