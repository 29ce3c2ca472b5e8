package pki_test

import (
	"bytes"
	"maps"
	"testing"

	"github.com/quorate/quorate/internal/lib/pki"
)

// TestTokenKey verifies that the key outlives certificates and CAs, and that removing it creates another one.
func TestTokenKey(t *testing.T) {
	external, _, externalSecrets := newExternalCluster(t)
	for p, s := range map[*pki.Plan]secretsMap{new(newPlan()): newPKI(t, newPlan(), startTime), &external: externalSecrets} {
		key := s[pki.MemberTLS][pki.KeyTokenKey]
		maps.Copy(s, newCAs(t, *p, startTime))
		s[pki.MemberTLS] = mustIssue(t, *p, pki.MemberTLS, s, startTime)
		if !pki.IsTokenKey(key) || !bytes.Equal(key, s[pki.MemberTLS][pki.KeyTokenKey]) {
			t.Error("the key was not kept")
		}
		delete(s[pki.MemberTLS], pki.KeyTokenKey)
		if r := pki.Assess(*p, s, startTime).ReportFor(pki.MemberTLS); r.Finding != pki.StaleBundle || !r.Usable {
			t.Errorf("without the key: %+v", r)
		}
		if next := mustIssue(t, *p, pki.MemberTLS, s, startTime)[pki.KeyTokenKey]; !pki.IsTokenKey(next) || bytes.Equal(key, next) {
			t.Error("no new key was created")
		}
	}
}
