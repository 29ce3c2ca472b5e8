package pki_test

import (
	"bytes"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/quorate/quorate/internal/lib/pki"
)

// newExternalPlan returns a plan whose certificates come from external Secrets.
func newExternalPlan() pki.Plan {
	p := newPlan()
	p.Members = 3
	p.Sources = pki.Sources{pki.PeerSource: "my-peer", pki.ServerSource: "my-server", pki.ClientSource: "my-client"}
	return p
}

// fakeIssuer is an external PKI. It issues the certificates that a user or cert-manager would store in the sources.
type fakeIssuer struct {
	plan    pki.Plan
	secrets secretsMap
}

func newIssuer(t *testing.T) fakeIssuer {
	t.Helper()
	return fakeIssuer{newPlan(), newPKI(t, newPlan(), startTime.Add(-day))}
}

// fillSources stores newly issued certificates in all three sources.
func (i fakeIssuer) fillSources(t *testing.T, secrets secretsMap, now time.Time) {
	t.Helper()
	issued := maps.Clone(i.secrets)
	for _, kind := range []pki.Kind{pki.MemberTLS, pki.OperatorTLS} {
		issued[kind] = mustIssue(t, i.plan, kind, issued, now)
	}
	newSource := func(c pki.Content, cert, ca string) pki.Content {
		return pki.Content{"tls.crt": c[cert+".crt"], "tls.key": c[cert+".key"], "ca.crt": c[ca]}
	}
	secrets[pki.PeerSource] = newSource(issued[pki.MemberTLS], "peer", "peer-ca.crt")
	secrets[pki.ServerSource] = newSource(issued[pki.MemberTLS], "server", "client-ca.crt")
	secrets[pki.ClientSource] = newSource(issued[pki.OperatorTLS], "client", "client-ca.crt")
}

// newExternalCluster returns the PKI of a running cluster with external certificates.
func newExternalCluster(t *testing.T) (pki.Plan, fakeIssuer, secretsMap) {
	t.Helper()
	p, i, s := newExternalPlan(), newIssuer(t), secretsMap{}
	i.fillSources(t, s, startTime)
	s[pki.ControlCA] = i.secrets[pki.ControlCA]
	for _, kind := range []pki.Kind{pki.MemberTLS, pki.OperatorTLS} {
		s[kind] = mustIssue(t, p, kind, s, startTime)
	}
	p.CAsLoaded = true
	return p, i, s
}

func TestCertificatesFromElsewhere(t *testing.T) {
	p, _, s := newExternalCluster(t)
	if want := []pki.Kind{pki.ControlCA, pki.MemberTLS, pki.OperatorTLS}; !slices.Equal(p.Kinds(), want) {
		t.Errorf("Quorate's own Secrets are %v, want %v", p.Kinds(), want)
	}
	assertAllCurrent(t, p, s, startTime)
	member, operator := s[pki.MemberTLS], s[pki.OperatorTLS]
	for _, pair := range [][2][]byte{
		{member["peer.crt"], s[pki.PeerSource]["tls.crt"]}, {member["peer.key"], s[pki.PeerSource]["tls.key"]},
		{member["server.crt"], s[pki.ServerSource]["tls.crt"]}, {member["client-ca.crt"], s[pki.ClientSource]["ca.crt"]},
		{operator["client.crt"], s[pki.ClientSource]["tls.crt"]}, {operator["client-ca.crt"], s[pki.ServerSource]["ca.crt"]},
	} {
		if !bytes.Equal(pair[0], pair[1]) {
			t.Error("a copy differs from its source")
		}
	}
	if len(member["control.crt"]) == 0 || bytes.Equal(member["control.crt"], member["server.crt"]) {
		t.Error("the control port has no certificate of its own")
	}
}

// TestBadSources verifies that an invalid source is reported with the affected key, and does not change the members'
// certificates.
func TestBadSources(t *testing.T) {
	later := startTime.Add(time.Hour)
	for name, tc := range map[string]struct {
		mutate  func(t *testing.T, i fakeIssuer, s secretsMap)
		kind    pki.Kind
		finding pki.Finding
		message string
	}{
		"no Secret": {
			func(_ *testing.T, _ fakeIssuer, s secretsMap) { delete(s, pki.PeerSource) },
			pki.PeerSource, pki.Missing, "does not exist",
		},
		"no key": {
			func(_ *testing.T, _ fakeIssuer, s secretsMap) { delete(s[pki.ServerSource], "tls.key") },
			pki.ServerSource, pki.Malformed, "tls.key is missing",
		},
		"no authority": {
			func(_ *testing.T, _ fakeIssuer, s secretsMap) { delete(s[pki.ClientSource], "ca.crt") },
			pki.ClientSource, pki.Malformed, "ca.crt is missing",
		},
		"no certificate": {
			func(_ *testing.T, _ fakeIssuer, s secretsMap) { s[pki.PeerSource]["tls.crt"] = []byte("x") },
			pki.PeerSource, pki.Malformed, "tls.crt: holds no certificate",
		},
		"damaged bundle": {
			func(_ *testing.T, _ fakeIssuer, s secretsMap) {
				s[pki.PeerSource]["ca.crt"] = slices.Concat([]byte(" "), s[pki.ServerSource]["ca.crt"], s[pki.PeerSource]["ca.crt"])
			},
			pki.PeerSource, pki.Malformed, "ca.crt: line 1 must start with -----BEGIN",
		},
		"passphrase": {
			func(_ *testing.T, _ fakeIssuer, s secretsMap) {
				s[pki.PeerSource]["tls.key"] = bytes.ReplaceAll(s[pki.PeerSource]["tls.key"], []byte("PRIVATE"), []byte("ENCRYPTED PRIVATE"))
			},
			pki.PeerSource, pki.Malformed, "tls.key: the private key has a passphrase",
		},
		"another's key": {
			func(_ *testing.T, _ fakeIssuer, s secretsMap) {
				s[pki.PeerSource]["tls.key"] = s[pki.ServerSource]["tls.key"]
			},
			pki.PeerSource, pki.Malformed, "tls.key: is not the private key",
		},
		"another's authority": {
			func(t *testing.T, _ fakeIssuer, s secretsMap) {
				s[pki.PeerSource]["ca.crt"] = newIssuer(t).secrets[pki.PeerCA]["tls.crt"]
			},
			pki.PeerSource, pki.ForeignIssuer, "tls.crt: was not signed by an authority in ca.crt",
		},
		"other names": {
			func(t *testing.T, i fakeIssuer, s secretsMap) {
				i.plan.PeersService = "other-peers"
				i.fillSources(t, s, later)
			},
			pki.PeerSource, pki.WrongNames, "tls.crt: is not valid for demo-0.demo-peers.prod.svc, demo-1.",
		},
		"no name of the Service": {
			func(t *testing.T, i fakeIssuer, s secretsMap) {
				i.plan.ClientService = "other-client"
				i.fillSources(t, s, later)
			},
			pki.ServerSource, pki.WrongNames, "tls.crt: is not valid for demo-client.prod.svc",
		},
		"no client usage": {
			func(_ *testing.T, _ fakeIssuer, s secretsMap) { s[pki.ClientSource] = s[pki.ServerSource] },
			pki.ClientSource, pki.WrongNames, "lacks the extended key usage client auth",
		},
		"expired": {
			func(t *testing.T, i fakeIssuer, s secretsMap) {
				i.plan.Validity = time.Minute
				i.fillSources(t, s, startTime)
			},
			pki.ServerSource, pki.RenewDue, "tls.crt: expired at",
		},
		"not yet valid": {
			func(t *testing.T, i fakeIssuer, s secretsMap) { i.fillSources(t, s, later.Add(time.Hour)) },
			pki.ServerSource, pki.RenewDue, "tls.crt: is not valid before",
		},
		"a new authority": {
			func(t *testing.T, _ fakeIssuer, s secretsMap) { newIssuer(t).fillSources(t, s, startTime) },
			pki.PeerSource, pki.AuthorityChanged, "authority that members have loaded",
		},
	} {
		t.Run(name, func(t *testing.T) {
			p, i, s := newExternalCluster(t)
			before := maps.Clone(s[pki.MemberTLS])
			tc.mutate(t, i, s)
			a := pki.Assess(p, s, later)
			got := a.ReportFor(tc.kind)
			if got.Finding != tc.finding || !strings.Contains(got.Message, tc.message) {
				t.Errorf("found %s %q, want %s %q", got.Finding, got.Message, tc.finding, tc.message)
			}
			if strings.Contains(got.Message, "PRIVATE KEY-") {
				t.Error("the message quotes a key")
			}
			s[pki.MemberTLS] = mustIssue(t, p, pki.MemberTLS, s, later)
			cert, bundle := map[pki.Kind]string{pki.PeerSource: "peer.crt", pki.ServerSource: "server.crt"}[tc.kind],
				map[pki.Kind]string{pki.PeerSource: "peer-ca.crt", pki.ClientSource: "client-ca.crt"}[tc.kind]
			for _, key := range []string{cert, bundle} {
				if key != "" && !bytes.Equal(before[key], s[pki.MemberTLS][key]) {
					t.Errorf("%s was not left alone", key)
				}
			}
		})
	}
}

// TestSourceIsFollowed verifies that a renewed leaf from the same CA is copied, and that the control CA does not change.
func TestSourceIsFollowed(t *testing.T) {
	p, i, s := newExternalCluster(t)
	later := startTime.Add(time.Hour)
	i.fillSources(t, s, later)
	if r := pki.Assess(p, s, later).ReportFor(pki.MemberTLS); r.Finding != pki.StaleBundle || !r.Usable ||
		!strings.Contains(r.Message, "peer.crt: is another one in Secret my-peer") {
		t.Errorf("the renewal was found as %+v", r)
	}
	control := s[pki.MemberTLS]["control-ca.crt"]
	for _, kind := range []pki.Kind{pki.MemberTLS, pki.OperatorTLS} {
		s[kind] = mustIssue(t, p, kind, s, later)
	}
	assertAllCurrent(t, p, s, later)
	if !bytes.Equal(s[pki.MemberTLS]["peer.crt"], s[pki.PeerSource]["tls.crt"]) || !bytes.Equal(control, s[pki.MemberTLS]["control-ca.crt"]) {
		t.Error("the renewal was not taken over as it is")
	}
}

// TestAuthorityOfSourceIsKept verifies that a bundle with an additional CA is adopted. A leaf from the new CA and a
// bundle without the old CA are not, because running members have loaded the old bundle.
func TestAuthorityOfSourceIsKept(t *testing.T) {
	p, oldIssuer, s := newExternalCluster(t)
	nextIssuer := newIssuer(t)
	later := startTime.Add(time.Hour)
	bothCAs := slices.Concat(oldIssuer.secrets[pki.PeerCA]["tls.crt"], nextIssuer.secrets[pki.PeerCA]["tls.crt"])
	s[pki.PeerSource]["ca.crt"] = bothCAs
	if a := pki.Assess(p, s, later); a.ReportFor(pki.PeerSource).Finding != pki.Current || a.ReportFor(pki.MemberTLS).Finding != pki.StaleBundle {
		t.Fatalf("a larger bundle: %+v", a)
	}
	s[pki.MemberTLS] = mustIssue(t, p, pki.MemberTLS, s, later)
	if !bytes.Equal(s[pki.MemberTLS]["peer-ca.crt"], bothCAs) {
		t.Error("the larger bundle was not adopted")
	}

	s[pki.PeerSource]["ca.crt"] = nextIssuer.secrets[pki.PeerCA]["tls.crt"]
	if r := pki.Assess(p, s, later).ReportFor(pki.PeerSource); r.Finding != pki.ForeignIssuer {
		t.Errorf("a bundle without the old authority: %+v", r)
	}

	nextIssuer.fillSources(t, s, later)
	s[pki.PeerSource]["ca.crt"] = bothCAs
	if r := pki.Assess(p, s, later).ReportFor(pki.PeerSource); r.Finding != pki.AuthorityChanged {
		t.Errorf("a leaf of the new authority: %+v", r)
	}
	stoppedPlan := p
	stoppedPlan.CAsLoaded = false
	if r := pki.Assess(stoppedPlan, s, later).ReportFor(pki.PeerSource); r.Finding != pki.Current {
		t.Errorf("with no running members: %+v", r)
	}
}

// TestSourcesAreIndependent verifies that one invalid source does not block the renewal of the other certificates.
func TestSourcesAreIndependent(t *testing.T) {
	p, i, s := newExternalCluster(t)
	later := startTime.Add(time.Hour)
	i.fillSources(t, s, later)
	delete(s, pki.ClientSource)
	bundle := s[pki.MemberTLS]["client-ca.crt"]
	s[pki.MemberTLS] = mustIssue(t, p, pki.MemberTLS, s, later)
	if !bytes.Equal(s[pki.MemberTLS]["server.crt"], s[pki.ServerSource]["tls.crt"]) || !bytes.Equal(s[pki.MemberTLS]["client-ca.crt"], bundle) {
		t.Error("the server's certificate waits for the client's Secret")
	}
}

// TestNothingToCopy verifies that Issue fails if the sources are missing, instead of generating certificates.
func TestNothingToCopy(t *testing.T) {
	p, i, s := newExternalPlan(), newIssuer(t), secretsMap{}
	s[pki.ControlCA] = i.secrets[pki.ControlCA]
	a := pki.Assess(p, s, startTime)
	if r := a.ReportFor(pki.MemberTLS); r.Finding != pki.Missing || r.Usable {
		t.Errorf("the members' Secret: %+v", r)
	}
	if _, err := pki.Issue(p, pki.MemberTLS, s, startTime); err == nil || !strings.Contains(err.Error(), "my-peer") {
		t.Errorf("issued from nothing: %v", err)
	}
}

// TestMembersThatACertificateDoesNotName verifies that a wildcard certificate stays valid after a scale-up. A
// certificate must also cover the new members.
func TestMembersThatACertificateDoesNotName(t *testing.T) {
	p, _, s := newExternalCluster(t)
	p.Members = 5
	if r := pki.Assess(p, s, startTime).ReportFor(pki.PeerSource); r.Finding != pki.Current {
		t.Errorf("a wildcard covers all, but: %+v", r)
	}
}
