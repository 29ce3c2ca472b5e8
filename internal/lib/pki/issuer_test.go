package pki_test

import (
	"bytes"
	"crypto/tls"
	"testing"
	"time"

	"github.com/quorate/quorate/internal/lib/pki"
)

const memberHost = "demo-0.demo-peers.prod.svc"

// newIssuerPlan returns a plan whose server certificate comes from an issuer.
func newIssuerPlan() pki.Plan {
	p := newPlan()
	p.Members, p.GracePeriod = 3, time.Minute
	p.Sources = pki.Sources{pki.ServerSource: "demo-server-cert"}
	return p
}

// issueServerCert stores a new certificate from the issuer in the server source.
func (i fakeIssuer) issueServerCert(t *testing.T, secrets secretsMap, now time.Time) {
	t.Helper()
	sources := secretsMap{}
	i.fillSources(t, sources, now)
	secrets[pki.ServerSource] = sources[pki.ServerSource]
}

// canClientsConnect reports whether a member and its clients accept each other's certificates.
func canClientsConnect(t *testing.T, members, clients secretsMap) bool {
	t.Helper()
	member := newServerConfig(t, members[pki.MemberTLS], "server", "client-ca.crt")
	userOK := canConnect(t, member, tlsDialer(must(pki.UserTLS(clients[pki.ClientTLS]))(t), memberHost))
	operatorOK := canConnect(t, member, tlsDialer(must(pki.EtcdTLS(clients[pki.OperatorTLS]))(t), memberHost))
	if userOK != operatorOK {
		t.Errorf("a user is authorized: %t, the operator: %t", userOK, operatorOK)
	}
	return userOK
}

// assertOtherCertsRejected checks that a member rejects the issuer's other certificates on its client and peer ports.
func (i fakeIssuer) assertOtherCertsRejected(t *testing.T, members secretsMap) {
	t.Helper()
	member := members[pki.MemberTLS]
	for _, tc := range []struct {
		secret                             pki.Content
		name, port, bundleKey, description string
	}{
		{i.secrets[pki.OperatorTLS], "client", "server", "client-ca.crt", "etcd"},
		{i.secrets[pki.MemberTLS], "peer", "peer", "peer-ca.crt", "the peers"},
	} {
		cert := must(tls.X509KeyPair(tc.secret[tc.name+".crt"], tc.secret[tc.name+".key"]))(t)
		config := &tls.Config{InsecureSkipVerify: true, Certificates: []tls.Certificate{cert}} //nolint:gosec // an attacker does not verify the server
		if canConnect(t, newServerConfig(t, member, tc.port, tc.bundleKey), tlsDialer(config, memberHost)) {
			t.Errorf("another certificate from the issuer is accepted by %s", tc.description)
		}
	}
}

// TestIssuerOfServers verifies that a new cluster presents the issuer's certificate immediately, that its clients
// trust it, and that the issuer's other certificates grant no access.
func TestIssuerOfServers(t *testing.T) {
	p, i := newIssuerPlan(), newIssuer(t)
	s := newCAs(t, p, startTime)
	if r := pki.Assess(p, s, startTime).ReportFor(pki.MemberTLS); r.Usable {
		t.Errorf("members could start without the issuer: %+v", r)
	}
	i.issueServerCert(t, s, startTime)
	reissueLeaves(t, p, s, startTime)
	assertAllCurrent(t, p, s, startTime)
	if !bytes.Equal(s[pki.MemberTLS]["server.crt"], s[pki.ServerSource]["tls.crt"]) {
		t.Error("members show another certificate than the issuer's")
	}
	if !canClientsConnect(t, s, s) {
		t.Error("a client is refused")
	}
	i.assertOtherCertsRejected(t, s)
}

// TestChangeOfIssuer verifies that a running cluster can switch from its own CA to an issuer, to a second issuer, and
// back. A member or client that is one step behind can always connect, and previous issuers are no longer trusted at
// the end.
func TestChangeOfIssuer(t *testing.T) {
	now := startTime.Add(-2 * time.Hour)
	p, first, second := newIssuerPlan(), newIssuer(t), newIssuer(t)
	ownCAPlan := p
	ownCAPlan.Sources = nil
	s := newPKI(t, ownCAPlan, now)
	before := cloneSecrets(s)
	reconcile := func(p pki.Plan) {
		t.Helper()
		reissueLeaves(t, p, s, now)
		for _, members := range []secretsMap{before, s} {
			for _, clients := range []secretsMap{before, s} {
				if !canClientsConnect(t, members, clients) {
					t.Fatal("a client cannot connect to a member")
				}
			}
		}
		before = cloneSecrets(s)
	}
	hasServerCert := func(want []byte) bool { return bytes.Equal(s[pki.MemberTLS]["server.crt"], want) }

	for _, i := range []fakeIssuer{first, second} {
		i.issueServerCert(t, s, now)
		oldCert := s[pki.MemberTLS]["server.crt"]
		reconcile(p)
		r := pki.Assess(p, s, now).ReportFor(pki.ServerSource)
		if !hasServerCert(oldCert) || r.Finding != pki.AuthorityChanged || !r.RenewAt.Equal(now.Add(p.GracePeriod)) {
			t.Fatalf("members changed before clients could: %+v", r)
		}
		if next := pki.Assess(p, s, now).NextCheck; !next.Equal(now.Add(p.GracePeriod)) {
			t.Errorf("unexpected next check: %s", next)
		}
		now = now.Add(p.GracePeriod)
		reconcile(p)
		if !hasServerCert(s[pki.ServerSource]["tls.crt"]) {
			t.Fatal("members do not present the issuer's certificate")
		}
		i.assertOtherCertsRejected(t, s)
		now = now.Add(10 * time.Minute)
		reconcile(p)
	}
	firstIssuerServer := newServerConfig(t, first.secrets[pki.MemberTLS], "server", "client-ca.crt")
	firstIssuerServer.ClientAuth = tls.NoClientCert
	if canConnect(t, firstIssuerServer, tlsDialer(must(pki.UserTLS(s[pki.ClientTLS]))(t), memberHost)) {
		t.Error("clients still trust the previous issuer")
	}

	issuerCert := s[pki.ServerSource]["tls.crt"]
	delete(s, pki.ServerSource)
	reconcile(ownCAPlan)
	if hasServerCert(issuerCert) || !bytes.Equal(s[pki.MemberTLS]["client-ca.crt"], s[pki.ClientCA]["ca.crt"]) {
		t.Error("members still show the issuer's certificate")
	}
	now = now.Add(10 * time.Minute)
	reconcile(ownCAPlan)
	if !bytes.Equal(s[pki.ClientTLS]["ca.crt"], s[pki.ClientCA]["ca.crt"]) || len(s[pki.OperatorTLS]["issuer-since"]) > 0 {
		t.Error("clients still trust an issuer")
	}
	assertAllCurrent(t, ownCAPlan, s, now)
}

// TestIssuerThatIsGone verifies that members keep a removed issuer's certificate until shortly before it expires. They
// then switch to one from the client CA, which clients have always trusted.
func TestIssuerThatIsGone(t *testing.T) {
	now := startTime.Add(-2 * time.Hour)
	p, i := newIssuerPlan(), newIssuer(t)
	i.plan.Validity = time.Hour
	s := newCAs(t, p, now)
	i.issueServerCert(t, s, now)
	reissueLeaves(t, p, s, now)
	before := cloneSecrets(s)
	delete(s, pki.ServerSource)

	now = now.Add(50 * time.Minute)
	reissueLeaves(t, p, s, now)
	if !bytes.Equal(s[pki.MemberTLS]["server.crt"], before[pki.MemberTLS]["server.crt"]) {
		t.Error("the certificate was given up while it was good")
	}
	now = now.Add(6 * time.Minute)
	reissueLeaves(t, p, s, now)
	if !canClientsConnect(t, s, before) {
		t.Error("clients are refused once the issuer's certificate has ended")
	}
	i.issueServerCert(t, s, now)
	reissueLeaves(t, p, s, now)
	if !bytes.Equal(s[pki.MemberTLS]["server.crt"], s[pki.ServerSource]["tls.crt"]) {
		t.Error("members do not go back to the issuer's")
	}
}
