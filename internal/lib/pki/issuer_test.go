package pki_test

import (
	"bytes"
	"crypto/tls"
	"testing"
	"time"

	"github.com/quorate/quorate/internal/lib/pki"
)

const host = "demo-0.demo-peers.prod.svc"

// issued is a plan whose members show clients a certificate of an issuer.
func issued() pki.Plan {
	p := plan()
	p.Members, p.Grace = 3, time.Minute
	p.Sources = pki.Sources{pki.ServerSource: "demo-server-cert"}
	return p
}

// signs puts into the source what an issuer makes for the members.
func (i issuer) signs(t *testing.T, into secretsMap, now time.Time) {
	t.Helper()
	made := secretsMap{}
	i.fill(t, made, now)
	into[pki.ServerSource] = made[pki.ServerSource]
}

// authorizes reports whether a member lets a client in, and the client trusts it.
func authorizes(t *testing.T, members, clients secretsMap) bool {
	t.Helper()
	member := server(t, members[pki.MemberTLS], "server", "client-ca.crt")
	user := exchange(t, member, tlsDialer(must(pki.UserTLS(clients[pki.ClientTLS]))(t), host))
	operator := exchange(t, member, tlsDialer(must(pki.EtcdTLS(clients[pki.OperatorTLS]))(t), host))
	if user != operator {
		t.Errorf("a user is authorized: %t, the operator: %t", user, operator)
	}
	return user
}

// refuses fails if a member lets in whoever has a certificate of the issuer.
func (i issuer) refused(t *testing.T, members secretsMap) {
	t.Helper()
	member := members[pki.MemberTLS]
	for _, stolen := range []struct {
		from                       pki.Content
		name, port, trust, members string
	}{
		{i.secrets[pki.OperatorTLS], "client", "server", "client-ca.crt", "etcd"},
		{i.secrets[pki.MemberTLS], "peer", "peer", "peer-ca.crt", "the peers"},
	} {
		cert := must(tls.X509KeyPair(stolen.from[stolen.name+".crt"], stolen.from[stolen.name+".key"]))(t)
		config := &tls.Config{InsecureSkipVerify: true, Certificates: []tls.Certificate{cert}} //nolint:gosec // whoever attacks checks nothing
		if exchange(t, server(t, member, stolen.port, stolen.trust), tlsDialer(config, host)) {
			t.Errorf("another's certificate of the issuer is good for %s", stolen.members)
		}
	}
}

// TestIssuerOfServers: a new cluster shows the issuer's certificate at once, its
// clients trust it, and nobody else whom the issuer signs for is let in.
func TestIssuerOfServers(t *testing.T) {
	p, i := issued(), newIssuer(t)
	s := newCAs(t, p, bootstrap)
	if r := pki.Assess(p, s, bootstrap).Of(pki.MemberTLS); r.Usable {
		t.Errorf("members could start without the issuer: %+v", r)
	}
	i.signs(t, s, bootstrap)
	reissue(t, p, s, bootstrap)
	wantCurrent(t, p, s, bootstrap)
	if !bytes.Equal(s[pki.MemberTLS]["server.crt"], s[pki.ServerSource]["tls.crt"]) {
		t.Error("members show another certificate than the issuer's")
	}
	if !authorizes(t, s, s) {
		t.Error("a client is refused")
	}
	i.refused(t, s)
}

// TestChangeOfIssuer: from Quorate's own authority to one issuer, another, and
// back, while all serve. Whoever is one step behind, member or client, is
// understood; in the end no issuer of the past is.
func TestChangeOfIssuer(t *testing.T) {
	now := bootstrap.Add(-2 * time.Hour)
	p, first, second := issued(), newIssuer(t), newIssuer(t)
	own := p
	own.Sources = nil
	s := newPKI(t, own, now)
	before := clone(s)
	step := func(p pki.Plan) {
		t.Helper()
		reissue(t, p, s, now)
		for _, members := range []secretsMap{before, s} {
			for _, clients := range []secretsMap{before, s} {
				if !authorizes(t, members, clients) {
					t.Fatal("a client and a member part")
				}
			}
		}
		before = clone(s)
	}
	shows := func(want []byte) bool { return bytes.Equal(s[pki.MemberTLS]["server.crt"], want) }

	for _, i := range []issuer{first, second} {
		i.signs(t, s, now)
		served := s[pki.MemberTLS]["server.crt"]
		step(p)
		r := pki.Assess(p, s, now).Of(pki.ServerSource)
		if !shows(served) || r.Finding != pki.AuthorityChanged || !r.RenewAt.Equal(now.Add(p.Grace)) {
			t.Fatalf("members changed before clients could: %+v", r)
		}
		if next := pki.Assess(p, s, now).NextCheck; !next.Equal(now.Add(p.Grace)) {
			t.Errorf("looked at again at %s", next)
		}
		now = now.Add(p.Grace)
		step(p)
		if !shows(s[pki.ServerSource]["tls.crt"]) {
			t.Fatal("members do not show what the issuer has signed")
		}
		i.refused(t, s)
		now = now.Add(10 * time.Minute)
		step(p)
	}
	ofFirst := server(t, first.secrets[pki.MemberTLS], "server", "client-ca.crt")
	ofFirst.ClientAuth = tls.NoClientCert
	if exchange(t, ofFirst, tlsDialer(must(pki.UserTLS(s[pki.ClientTLS]))(t), host)) {
		t.Error("clients still trust the issuer before")
	}

	ofIssuer := s[pki.ServerSource]["tls.crt"]
	delete(s, pki.ServerSource)
	step(own)
	if shows(ofIssuer) || !bytes.Equal(s[pki.MemberTLS]["client-ca.crt"], s[pki.ClientCA]["ca.crt"]) {
		t.Error("members still show the issuer's certificate")
	}
	now = now.Add(10 * time.Minute)
	step(own)
	if !bytes.Equal(s[pki.ClientTLS]["ca.crt"], s[pki.ClientCA]["ca.crt"]) || len(s[pki.OperatorTLS]["issuer-since"]) > 0 {
		t.Error("clients still trust an issuer")
	}
	wantCurrent(t, own, s, now)
}

// TestIssuerThatIsGone: members keep its certificate until the end is near, and
// then show one of Quorate's own, which clients have trusted all along.
func TestIssuerThatIsGone(t *testing.T) {
	now := bootstrap.Add(-2 * time.Hour)
	p, i := issued(), newIssuer(t)
	i.plan.Validity = time.Hour
	s := newCAs(t, p, now)
	i.signs(t, s, now)
	reissue(t, p, s, now)
	before := clone(s)
	delete(s, pki.ServerSource)

	now = now.Add(50 * time.Minute)
	reissue(t, p, s, now)
	if !bytes.Equal(s[pki.MemberTLS]["server.crt"], before[pki.MemberTLS]["server.crt"]) {
		t.Error("the certificate was given up while it was good")
	}
	now = now.Add(6 * time.Minute)
	reissue(t, p, s, now)
	if !authorizes(t, s, before) {
		t.Error("clients are refused once the issuer's certificate has ended")
	}
	i.signs(t, s, now)
	reissue(t, p, s, now)
	if !bytes.Equal(s[pki.MemberTLS]["server.crt"], s[pki.ServerSource]["tls.crt"]) {
		t.Error("members do not go back to the issuer's")
	}
}
