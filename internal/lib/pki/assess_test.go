package pki_test

import (
	"bytes"
	"strings"
	"testing"
	"time"

	"github.com/quorate/quorate/internal/lib/pki"
)

type secretsMap = map[pki.Kind]pki.Content

// TestFindings verifies the report for each kind of problem. Each case breaks one part of a new PKI, and checks only
// the Secrets that it lists.
func TestFindings(t *testing.T) {
	type wantReport struct {
		kind    pki.Kind
		finding pki.Finding
		usable  bool
		message string
	}
	for _, tc := range []struct {
		name    string
		mutate  func(t *testing.T, p *pki.Plan, s secretsMap)
		elapsed time.Duration
		want    []wantReport
	}{
		{name: "fresh", want: []wantReport{
			{pki.PeerCA, pki.Current, true, ""}, {pki.MemberTLS, pki.Current, false, ""}, {pki.ClientTLS, pki.Current, false, ""},
		}},
		{
			name:   "a leaf Secret is missing",
			mutate: func(_ *testing.T, _ *pki.Plan, s secretsMap) { delete(s, pki.ClientTLS) },
			want:   []wantReport{{pki.ClientTLS, pki.Missing, true, "does not exist"}, {pki.MemberTLS, pki.Current, false, ""}},
		},
		{
			name: "a leaf was issued while the clock was ahead",
			mutate: func(t *testing.T, p *pki.Plan, s secretsMap) {
				s[pki.MemberTLS] = mustIssue(t, *p, pki.MemberTLS, s, startTime.Add(70*day))
			},
			want: []wantReport{{pki.MemberTLS, pki.RenewDue, true, "is not valid before"}},
		},
		{
			name:   "a CA Secret is missing: leaves are as good as before",
			mutate: func(_ *testing.T, _ *pki.Plan, s secretsMap) { delete(s, pki.PeerCA) },
			want:   []wantReport{{pki.PeerCA, pki.Missing, false, "does not exist"}, {pki.MemberTLS, pki.Current, false, ""}},
		},
		{
			name: "a CA and a leaf Secret are missing: nothing to issue from",
			mutate: func(_ *testing.T, _ *pki.Plan, s secretsMap) {
				delete(s, pki.PeerCA)
				delete(s, pki.MemberTLS)
			},
			want: []wantReport{{pki.MemberTLS, pki.Missing, false, "does not exist"}, {pki.OperatorTLS, pki.Current, false, ""}},
		},
		{
			name:   "a CA has lost its key",
			mutate: func(_ *testing.T, _ *pki.Plan, s secretsMap) { delete(s[pki.ClientCA], "tls.key") },
			want: []wantReport{
				{pki.ClientCA, pki.Malformed, false, "tls.key is missing"},
				{pki.MemberTLS, pki.Current, false, ""}, {pki.ClientTLS, pki.Current, false, ""},
			},
		},
		{
			name: "a CA's key fits another certificate",
			mutate: func(t *testing.T, p *pki.Plan, s secretsMap) {
				s[pki.PeerCA]["tls.key"] = createCA(t, *p, pki.PeerCA, startTime)["tls.key"]
			},
			want: []wantReport{{pki.PeerCA, pki.Malformed, false, "private key does not match"}},
		},
		{
			name: "a CA Secret holds a leaf",
			mutate: func(_ *testing.T, _ *pki.Plan, s secretsMap) {
				s[pki.PeerCA] = pki.Content{"tls.crt": s[pki.MemberTLS]["peer.crt"], "tls.key": s[pki.MemberTLS]["peer.key"], "ca.crt": s[pki.PeerCA]["ca.crt"]}
			},
			want: []wantReport{{pki.PeerCA, pki.Malformed, false, "is not a CA"}},
		},
		{
			name: "a CA's bundle lacks the CA",
			mutate: func(t *testing.T, p *pki.Plan, s secretsMap) {
				s[pki.PeerCA]["ca.crt"] = createCA(t, *p, pki.PeerCA, startTime)["ca.crt"]
			},
			want: []wantReport{{pki.PeerCA, pki.Malformed, false, "does not contain the CA"}},
		},
		{
			name:   "a leaf Secret lacks a key",
			mutate: func(_ *testing.T, _ *pki.Plan, s secretsMap) { delete(s[pki.MemberTLS], "peer.crt") },
			want:   []wantReport{{pki.MemberTLS, pki.Malformed, true, "the key peer.crt is missing"}},
		},
		{
			name:   "a leaf does not parse",
			mutate: func(_ *testing.T, _ *pki.Plan, s secretsMap) { s[pki.ClientTLS]["tls.crt"] = []byte("hello") },
			want:   []wantReport{{pki.ClientTLS, pki.Malformed, true, "tls.crt: holds no certificate"}},
		},
		{
			name: "a leaf's key fits another leaf",
			mutate: func(_ *testing.T, _ *pki.Plan, s secretsMap) {
				s[pki.MemberTLS]["peer.key"] = s[pki.MemberTLS]["server.key"]
			},
			want: []wantReport{{pki.MemberTLS, pki.Malformed, true, "private key does not match"}},
		},
		{
			name: "a bundle holds a key",
			mutate: func(_ *testing.T, _ *pki.Plan, s secretsMap) {
				s[pki.ClientTLS]["ca.crt"] = s[pki.ClientTLS]["tls.key"]
			},
			want: []wantReport{{pki.ClientTLS, pki.Malformed, true, "ca.crt: holds a PRIVATE KEY"}},
		},
		{
			name: "the CA was replaced",
			mutate: func(t *testing.T, p *pki.Plan, s secretsMap) {
				s[pki.ClientCA] = createCA(t, *p, pki.ClientCA, startTime)
			},
			want: []wantReport{
				{pki.ClientCA, pki.Current, true, ""},
				{pki.MemberTLS, pki.ForeignIssuer, true, "server.crt: was not signed by the CA in demo-client-ca"},
				{pki.ClientTLS, pki.ForeignIssuer, true, "tls.crt"},
			},
		},
		{
			name: "a certificate and its key were replaced",
			mutate: func(t *testing.T, p *pki.Plan, s secretsMap) {
				otherCA := createCA(t, *p, pki.PeerCA, startTime)
				s[pki.MemberTLS]["peer.crt"], s[pki.MemberTLS]["peer.key"] = otherCA["tls.crt"], otherCA["tls.key"]
			},
			want: []wantReport{{pki.MemberTLS, pki.Untrusted, true, "peer.crt"}},
		},
		{
			name: "a certificate and its key were replaced, and so was another CA",
			mutate: func(t *testing.T, p *pki.Plan, s secretsMap) {
				otherCA := createCA(t, *p, pki.ClientCA, startTime)
				s[pki.MemberTLS]["peer.crt"], s[pki.MemberTLS]["peer.key"], s[pki.ClientCA] = otherCA["tls.crt"], otherCA["tls.key"], otherCA
			},
			want: []wantReport{{pki.MemberTLS, pki.ForeignIssuer, true, "server.crt"}},
		},
		{
			name: "the CA was replaced by one without a key",
			mutate: func(t *testing.T, p *pki.Plan, s secretsMap) {
				s[pki.ClientCA] = createCA(t, *p, pki.ClientCA, startTime)
				delete(s[pki.ClientCA], "tls.key")
			},
			want: []wantReport{{pki.ClientTLS, pki.ForeignIssuer, false, "tls.crt"}},
		},
		{
			name:   "another domain",
			mutate: func(_ *testing.T, p *pki.Plan, _ secretsMap) { p.Domains = []string{"corp.example"} },
			want:   []wantReport{{pki.MemberTLS, pki.WrongNames, true, "peer.crt"}, {pki.OperatorTLS, pki.Current, false, ""}},
		},
		{
			name: "the Secret of another cluster",
			mutate: func(t *testing.T, p *pki.Plan, s secretsMap) {
				otherPlan := *p
				otherPlan.Cluster = "other"
				s[pki.ClientTLS] = mustIssue(t, otherPlan, pki.ClientTLS, s, startTime)
			},
			want: []wantReport{{pki.ClientTLS, pki.WrongNames, true, `is for "other-client", not for "demo-client"`}},
		},
		{
			name: "a member's certificate in place of the peer's",
			mutate: func(_ *testing.T, _ *pki.Plan, s secretsMap) {
				s[pki.MemberTLS]["server.crt"], s[pki.MemberTLS]["server.key"] = s[pki.ClientTLS]["tls.crt"], s[pki.ClientTLS]["tls.key"]
			},
			want: []wantReport{{pki.MemberTLS, pki.WrongNames, true, "server.crt"}},
		},
		{
			name: "the bundle grew",
			mutate: func(t *testing.T, p *pki.Plan, s secretsMap) {
				next := createCA(t, *p, pki.ClientCA, startTime)
				s[pki.ClientCA]["ca.crt"] = bytes.Join([][]byte{s[pki.ClientCA]["ca.crt"], next["ca.crt"]}, nil)
			},
			want: []wantReport{
				{pki.ClientCA, pki.Current, true, ""},
				{pki.MemberTLS, pki.StaleBundle, true, "client-ca.crt"}, {pki.ClientTLS, pki.StaleBundle, true, "ca.crt"},
			},
		},
		{name: "a second before two thirds", elapsed: 60*day - 101*time.Second, want: []wantReport{{pki.MemberTLS, pki.Current, false, ""}}},
		{name: "two thirds", elapsed: 60*day - 100*time.Second, want: []wantReport{
			{pki.MemberTLS, pki.RenewDue, true, "due for renewal, valid until 2027-02-20T12:00:00Z"},
			{pki.OperatorTLS, pki.RenewDue, true, ""}, {pki.ClientTLS, pki.RenewDue, true, ""}, {pki.PeerCA, pki.Current, true, ""},
		}},
		{name: "expired", elapsed: 91 * day, want: []wantReport{{pki.ClientTLS, pki.RenewDue, true, "expired at 2027-02-20T12:00:00Z"}}},
		{
			name:    "due, and its CA has lost its key",
			mutate:  func(_ *testing.T, _ *pki.Plan, s secretsMap) { delete(s[pki.ClientCA], "tls.key") },
			elapsed: 80 * day,
			want: []wantReport{
				{pki.ClientTLS, pki.RenewDue, false, ""},
				{pki.MemberTLS, pki.RenewDue, true, ""}, // peer and control can be renewed
			},
		},
		{
			name:    "renewBefore",
			mutate:  func(_ *testing.T, p *pki.Plan, _ secretsMap) { p.RenewBefore = 10 * day },
			elapsed: 80*day - time.Second,
			want:    []wantReport{{pki.MemberTLS, pki.Current, false, ""}},
		},
		{
			name:    "renewBefore reached",
			mutate:  func(_ *testing.T, p *pki.Plan, _ secretsMap) { p.RenewBefore = 10 * day },
			elapsed: 80 * day,
			want:    []wantReport{{pki.MemberTLS, pki.RenewDue, true, ""}},
		},
		{
			name:   "renewBefore longer than the life does not renew for ever",
			mutate: func(_ *testing.T, p *pki.Plan, _ secretsMap) { p.RenewBefore = 365 * day },
			want:   []wantReport{{pki.MemberTLS, pki.Current, false, ""}},
		},
		{
			name:    "a shortened validity applies to existing certificates",
			mutate:  func(_ *testing.T, p *pki.Plan, _ secretsMap) { p.Validity = 9 * day },
			elapsed: 7 * day,
			want:    []wantReport{{pki.MemberTLS, pki.RenewDue, true, ""}},
		},
		{name: "the CA itself is due", elapsed: 7 * 365 * day, want: []wantReport{{pki.PeerCA, pki.RenewDue, true, "due for renewal"}}},
		{name: "the CA has expired", elapsed: 11 * 365 * day, want: []wantReport{
			{pki.PeerCA, pki.RenewDue, false, "expired"}, {pki.MemberTLS, pki.RenewDue, false, "expired"},
		}},
	} {
		t.Run(tc.name, func(t *testing.T) {
			p := newPlan()
			secrets := newPKI(t, p, startTime)
			if tc.mutate != nil {
				tc.mutate(t, &p, secrets)
			}
			now := startTime.Add(tc.elapsed)
			a := pki.Assess(p, secrets, now)
			for _, w := range tc.want {
				r := a.ReportFor(w.kind)
				if r.Finding != w.finding || r.Usable != w.usable || !strings.Contains(r.Message, w.message) {
					t.Errorf("%s: %s, usable %t, %q; want %s, usable %t, %q",
						w.kind, r.Finding, r.Usable, r.Message, w.finding, w.usable, w.message)
				}
				if (r.Finding == pki.Current) != (r.Message == "") {
					t.Errorf("%s: %s with message %q", w.kind, r.Finding, r.Message)
				}
			}
			assertIssueConverges(t, p, secrets, a, now)
		})
	}
}

// assertIssueConverges checks that Issue succeeds for every Usable leaf Secret, and that the Secret then needs no
// further Issue. Otherwise the operator would rewrite it forever.
func assertIssueConverges(t *testing.T, p pki.Plan, secrets secretsMap, a pki.Assessment, now time.Time) {
	t.Helper()
	for _, r := range a.Reports {
		if r.Kind.IsCA() || !r.Usable {
			continue
		}
		secrets[r.Kind] = mustIssue(t, p, r.Kind, secrets, now)
		if after := pki.Assess(p, secrets, now).ReportFor(r.Kind); after.Usable {
			t.Errorf("%s: %s again after Issue: %s", r.Kind, after.Finding, after.Message)
		}
	}
}

func TestNextCheckAndExpiry(t *testing.T) {
	p := newPlan()
	secrets := newPKI(t, p, startTime)
	a := pki.Assess(p, secrets, startTime)
	due := startTime.Add(60*day - 100*time.Second)
	if !a.NextCheck.Equal(due) {
		t.Errorf("next check %s, want %s", a.NextCheck, due)
	}
	if want := startTime.Add(90 * day); !a.EarliestExpiry.Equal(want) {
		t.Errorf("earliest expiry %s, want %s", a.EarliestExpiry, want)
	}
	// Once renewal is due, the next change is the expiry.
	if a := pki.Assess(p, secrets, due); !a.NextCheck.Equal(startTime.Add(90 * day)) {
		t.Errorf("next check %s, want the expiry", a.NextCheck)
	}
	if a := pki.Assess(p, nil, startTime); !a.NextCheck.IsZero() || !a.EarliestExpiry.IsZero() || len(a.ReportsWith(pki.Missing)) != 6 {
		t.Errorf("without Secrets: %+v", a)
	}
}

func TestCAFingerprint(t *testing.T) {
	p := newPlan()
	secrets := newPKI(t, p, startTime)
	before := pki.Assess(p, secrets, startTime).ReportFor(pki.PeerCA).Fingerprint
	delete(secrets[pki.PeerCA], "tls.key")
	if got := pki.Assess(p, secrets, startTime).ReportFor(pki.PeerCA).Fingerprint; len(got) != 64 || got != before {
		t.Errorf("fingerprint %q changed with the key's loss, was %q", got, before)
	}
	secrets[pki.PeerCA] = createCA(t, p, pki.PeerCA, startTime)
	if got := pki.Assess(p, secrets, startTime).ReportFor(pki.PeerCA).Fingerprint; got == before {
		t.Error("another CA has the same fingerprint")
	}
}

// TestFutureCAIsAssessedAgain verifies that a CA from a machine whose clock is ahead is used as soon as it is valid.
func TestFutureCAIsAssessedAgain(t *testing.T) {
	t.Parallel()
	p, validFrom := newPlan(), startTime.Add(time.Minute).Truncate(time.Second)
	secrets := map[pki.Kind]pki.Content{pki.ClientCA: must(pki.NewCA(p, pki.ClientCA, validFrom.Add(pki.Backdate)))(t)}
	if a := pki.Assess(p, secrets, startTime); a.ReportFor(pki.ClientCA).Usable || !a.NextCheck.Equal(validFrom) {
		t.Errorf("the CA is usable, or the next check is at %s instead of %s", a.NextCheck, validFrom)
	}
	if !pki.Assess(p, secrets, validFrom).ReportFor(pki.ClientCA).Usable {
		t.Error("the CA is not usable once it is valid")
	}
}
