package pki_test

import (
	"bytes"
	"crypto/tls"
	"maps"
	"testing"
	"time"

	"github.com/quorate/quorate/internal/lib/pki"
)

// turn takes all CAs a stage further and issues what is wanted then, as the
// operator does.
func turn(t *testing.T, p pki.Plan, s secretsMap, from pki.Stage, now time.Time) {
	t.Helper()
	for _, kind := range p.CAs() {
		s[kind] = must(pki.Turn(p, kind, from, "r1", s, now))(t)
	}
	reissue(t, p, s, now)
}

// finish takes an announced rotation to its end.
func finish(t *testing.T, p pki.Plan, s secretsMap) {
	t.Helper()
	turn(t, p, s, pki.Announced, bootstrap)
	turn(t, p, s, pki.Retiring, bootstrap)
	wantCurrent(t, p, s, bootstrap)
	if got := p.Stage(s, "r1"); got != pki.Rotated {
		t.Errorf("in the end the stage is %s", got)
	}
}

func reissue(t *testing.T, p pki.Plan, s secretsMap, now time.Time) {
	t.Helper()
	for _, r := range pki.Assess(p, s, now).Reports {
		if !r.Kind.IsCA() && r.Finding != pki.Current && p.Sources[r.Kind] == "" {
			if r.Finding == pki.ForeignIssuer || !r.Usable {
				t.Fatalf("%s: %s, usable %t: %s", r.Kind, r.Finding, r.Usable, r.Message)
			}
			s[r.Kind] = issue(t, p, r.Kind, s, now)
		}
	}
}

// at is what a process has: certificates as they are now, and whom it trusted
// when it started.
func at(now, started secretsMap, kind pki.Kind, bundles ...string) pki.Content {
	c := maps.Clone(now[kind])
	for _, b := range bundles {
		c[b] = started[kind][b]
	}
	return c
}

func clone(s secretsMap) secretsMap {
	c := secretsMap{}
	for kind, content := range s {
		c[kind] = maps.Clone(content)
	}
	return c
}

// At each stage those who have loaded it, and those who are one behind, accept
// each other; in the end nobody accepts what the old CA has signed.
func TestRotation(t *testing.T) {
	p := plan()
	s := newPKI(t, p, bootstrap)
	first := clone(s)
	meet := func(servers, clients secretsMap, want bool) {
		t.Helper()
		member, peer := servers[pki.MemberTLS], clients[pki.MemberTLS]
		cert := must(tls.X509KeyPair(peer["peer.crt"], peer["peer.key"]))(t)
		for port, c := range map[string]struct{ server, client *tls.Config }{
			"a user at etcd":                   {server(t, member, "server", "client-ca.crt"), must(pki.UserTLS(clients[pki.ClientTLS]))(t)},
			"the operator at etcd":             {server(t, member, "server", "client-ca.crt"), must(pki.EtcdTLS(clients[pki.OperatorTLS]))(t)},
			"the operator at the control port": {server(t, member, "control", "control-ca.crt"), must(pki.ControlTLS(clients[pki.OperatorTLS]))(t)},
			"a peer at a peer": {server(t, member, "peer", "peer-ca.crt"), &tls.Config{
				RootCAs: pool(t, peer["peer-ca.crt"]), Certificates: []tls.Certificate{cert},
			}},
		} {
			if got := exchange(t, c.server, tlsDialer(c.client, host)); got != want {
				t.Errorf("%s: accepted %t, want %t", port, got, want)
			}
		}
	}
	before := clone(s)
	for _, from := range []pki.Stage{pki.NotBegun, pki.Announced, pki.Retiring} {
		if got := p.Stage(s, "r1"); got != from {
			t.Fatalf("the stage is %s, want %s", got, from)
		}
		turn(t, p, s, from, bootstrap)
		// Processes take new certificates at once, and new bundles as they restart.
		half := clone(s)
		half[pki.MemberTLS] = at(s, before, pki.MemberTLS, "client-ca.crt", "peer-ca.crt")
		half[pki.ClientTLS] = at(s, before, pki.ClientTLS, "ca.crt")
		for _, servers := range []secretsMap{half, s} {
			for _, clients := range []secretsMap{half, s} {
				meet(servers, clients, true)
			}
		}
		meet(before, s, true) // whose Secret has not arrived yet
		meet(s, before, true)
		before = clone(s)
	}
	if got := p.Stage(s, "r1"); got != pki.Rotated || p.Begun(s) != "" {
		t.Errorf("the stage is %s, begun is %q", got, p.Begun(s))
	}
	wantCurrent(t, p, s, bootstrap)
	meet(s, first, false)
	meet(first, s, false)
	for _, kind := range p.CAs() {
		for from := pki.NotBegun; from <= pki.Rotated; from++ {
			if again := must(pki.Turn(p, kind, from, "r1", s, bootstrap))(t); !maps.EqualFunc(again, s[kind], bytes.Equal) {
				t.Errorf("%s turns once more at %s", kind, from)
			}
		}
	}
}

// A CA whose key is lost, or whose whole Secret is, is replaced the same way: the
// leaves that it has signed stay until the next one signs.
func TestRotationOfALostCA(t *testing.T) {
	p := plan()
	for name, lose := range map[string]func(secretsMap){
		"the key":    func(s secretsMap) { delete(s[pki.ClientCA], "tls.key") },
		"the Secret": func(s secretsMap) { delete(s, pki.ClientCA) },
	} {
		t.Run(name, func(t *testing.T) {
			s := newPKI(t, p, bootstrap)
			lose(s)
			leaf := string(s[pki.MemberTLS]["server.crt"])
			turn(t, p, s, pki.NotBegun, bootstrap)
			if string(s[pki.MemberTLS]["server.crt"]) != leaf {
				t.Error("a leaf was issued by a CA without a key")
			}
			user := must(pki.UserTLS(s[pki.ClientTLS]))(t)
			if !exchange(t, server(t, s[pki.MemberTLS], "server", "client-ca.crt"), tlsDialer(user, host)) {
				t.Error("clients and members do not accept each other")
			}
			finish(t, p, s)
			if string(s[pki.MemberTLS]["server.crt"]) == leaf {
				t.Error("the old leaf is left")
			}
		})
	}
}

// A CA whose next key is lost, or is not the next certificate's, before it has signed
// anything is announced once more; the others wait for it at the stage that they have reached.
func TestNextKeyIsLost(t *testing.T) {
	p := plan()
	for name, key := range map[string][]byte{"missing": nil, "another's": newPKI(t, p, bootstrap)[pki.PeerCA]["tls.key"]} {
		t.Run(name, func(t *testing.T) {
			s := newPKI(t, p, bootstrap)
			turn(t, p, s, pki.NotBegun, bootstrap)
			lost := s[pki.PeerCA]["next.crt"]
			s[pki.PeerCA]["next.key"] = key
			turn(t, p, s, pki.Announced, bootstrap)
			if got := p.Stage(s, "r1"); got != pki.Announced || string(s[pki.PeerCA]["next.crt"]) == string(lost) {
				t.Fatalf("the stage is %s", got)
			}
			finish(t, p, s)
		})
	}
}

// What was announced while the clock was ahead would sign leaves that nobody takes yet.
func TestAnnouncedTooEarly(t *testing.T) {
	p := plan()
	s := newPKI(t, p, bootstrap)
	turn(t, p, s, pki.NotBegun, bootstrap.Add(24*time.Hour))
	early := s[pki.PeerCA]["next.crt"]
	turn(t, p, s, pki.Announced, bootstrap)
	if got := p.Stage(s, "r1"); got != pki.Announced || string(s[pki.PeerCA]["next.crt"]) == string(early) {
		t.Errorf("the stage is %s, and the early CA is kept", got)
	}
}

// What a person has asked for is obeyed once, also where a rotation by age follows,
// and where one CA has lost its memory.
func TestObeyed(t *testing.T) {
	p := plan()
	s := newPKI(t, p, bootstrap)
	if p.Obeyed(s, "r1") {
		t.Error("obeyed before it has begun")
	}
	for _, name := range []string{"r1", pki.AgedRotation("r1", bootstrap)} {
		for from := pki.NotBegun; from <= pki.Retiring; from++ {
			for _, kind := range p.CAs() {
				s[kind] = must(pki.Turn(p, kind, from, name, s, bootstrap))(t)
			}
		}
		if !p.Obeyed(s, "r1") || p.Obeyed(s, "r") || p.Obeyed(s, "r2") {
			t.Errorf("after %q: r1 %t, r %t, r2 %t", name, p.Obeyed(s, "r1"), p.Obeyed(s, "r"), p.Obeyed(s, "r2"))
		}
	}
	delete(s, pki.PeerCA)
	if !p.Obeyed(s, "r1") || p.Begun(s) != "" {
		t.Error("a lost Secret has it begin again")
	}
}

// A step that was cut short is told from one that is done, and from a CA that was
// announced anew: that one's members know nothing of it yet.
func TestLagging(t *testing.T) {
	p := plan()
	s := newPKI(t, p, bootstrap)
	for from := pki.NotBegun; from <= pki.Retiring; from++ {
		if p.Lagging(s, "r1") {
			t.Errorf("lagging before the step from %s", from)
		}
		s[pki.PeerCA] = must(pki.Turn(p, pki.PeerCA, from, "r1", s, bootstrap))(t)
		if !p.Lagging(s, "r1") {
			t.Errorf("the step from %s was cut short, and that is not seen", from)
		}
		turn(t, p, s, from, bootstrap)
	}
	s = newPKI(t, p, bootstrap)
	turn(t, p, s, pki.NotBegun, bootstrap)
	delete(s[pki.PeerCA], "next.key")
	for _, kind := range []pki.Kind{pki.PeerCA, pki.ClientCA, pki.ControlCA} {
		s[kind] = must(pki.Turn(p, kind, pki.Announced, "r1", s, bootstrap))(t)
	}
	if p.Lagging(s, "r1") {
		t.Error("a CA that was announced anew counts as told")
	}
}
