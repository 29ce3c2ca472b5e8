package pki_test

import (
	"bytes"
	"crypto/tls"
	"maps"
	"testing"
	"time"

	"github.com/quorate/quorate/internal/lib/pki"
)

// advanceAllCAs advances every CA by one stage and reissues the leaves, as the operator does.
func advanceAllCAs(t *testing.T, p pki.Plan, s secretsMap, from pki.Stage, now time.Time) {
	t.Helper()
	for _, kind := range p.CAs() {
		s[kind] = must(pki.AdvanceRotation(p, kind, from, "r1", s, now))(t)
	}
	reissueLeaves(t, p, s, now)
}

// finishRotation completes a rotation that is in the stage Announced.
func finishRotation(t *testing.T, p pki.Plan, s secretsMap) {
	t.Helper()
	advanceAllCAs(t, p, s, pki.Announced, startTime)
	advanceAllCAs(t, p, s, pki.Retiring, startTime)
	assertAllCurrent(t, p, s, startTime)
	if got := p.Stage(s, "r1"); got != pki.Rotated {
		t.Errorf("in the end the stage is %s", got)
	}
}

func reissueLeaves(t *testing.T, p pki.Plan, s secretsMap, now time.Time) {
	t.Helper()
	for _, r := range pki.Assess(p, s, now).Reports {
		if !r.Kind.IsCA() && r.Finding != pki.Current && p.Sources[r.Kind] == "" {
			if r.Finding == pki.ForeignIssuer || !r.Usable {
				t.Fatalf("%s: %s, usable %t: %s", r.Kind, r.Finding, r.Usable, r.Message)
			}
			s[r.Kind] = mustIssue(t, p, r.Kind, s, now)
		}
	}
}

// withStartupBundles returns the view of a running process: the current certificates, and the trust bundles that it
// loaded at startup.
func withStartupBundles(current, atStartup secretsMap, kind pki.Kind, bundles ...string) pki.Content {
	c := maps.Clone(current[kind])
	for _, b := range bundles {
		c[b] = atStartup[kind][b]
	}
	return c
}

func cloneSecrets(s secretsMap) secretsMap {
	c := secretsMap{}
	for kind, content := range s {
		c[kind] = maps.Clone(content)
	}
	return c
}

// TestRotation verifies that at each stage, processes that have loaded it and processes that are one stage behind
// accept each other. At the end, certificates from the old CA are rejected.
func TestRotation(t *testing.T) {
	p := newPlan()
	s := newPKI(t, p, startTime)
	original := cloneSecrets(s)
	assertHandshakes := func(servers, clients secretsMap, want bool) {
		t.Helper()
		member, peer := servers[pki.MemberTLS], clients[pki.MemberTLS]
		cert := must(tls.X509KeyPair(peer["peer.crt"], peer["peer.key"]))(t)
		for port, c := range map[string]struct{ server, client *tls.Config }{
			"a user at etcd":                   {newServerConfig(t, member, "server", "client-ca.crt"), must(pki.UserTLS(clients[pki.ClientTLS]))(t)},
			"the operator at etcd":             {newServerConfig(t, member, "server", "client-ca.crt"), must(pki.EtcdTLS(clients[pki.OperatorTLS]))(t)},
			"the operator at the control port": {newServerConfig(t, member, "control", "control-ca.crt"), must(pki.ControlTLS(clients[pki.OperatorTLS]))(t)},
			"a peer at a peer": {newServerConfig(t, member, "peer", "peer-ca.crt"), &tls.Config{
				RootCAs: newCertPool(t, peer["peer-ca.crt"]), Certificates: []tls.Certificate{cert},
			}},
		} {
			if got := canConnect(t, c.server, tlsDialer(c.client, memberHost)); got != want {
				t.Errorf("%s: accepted %t, want %t", port, got, want)
			}
		}
	}
	before := cloneSecrets(s)
	for _, from := range []pki.Stage{pki.NotBegun, pki.Announced, pki.Retiring} {
		if got := p.Stage(s, "r1"); got != from {
			t.Fatalf("the stage is %s, want %s", got, from)
		}
		advanceAllCAs(t, p, s, from, startTime)
		// Processes load new certificates immediately, but new bundles only when they restart.
		notRestarted := cloneSecrets(s)
		notRestarted[pki.MemberTLS] = withStartupBundles(s, before, pki.MemberTLS, "client-ca.crt", "peer-ca.crt")
		notRestarted[pki.ClientTLS] = withStartupBundles(s, before, pki.ClientTLS, "ca.crt")
		for _, servers := range []secretsMap{notRestarted, s} {
			for _, clients := range []secretsMap{notRestarted, s} {
				assertHandshakes(servers, clients, true)
			}
		}
		assertHandshakes(before, s, true) // one side has not received the updated Secret yet
		assertHandshakes(s, before, true)
		before = cloneSecrets(s)
	}
	if got := p.Stage(s, "r1"); got != pki.Rotated || p.ActiveRotation(s) != "" {
		t.Errorf("the stage is %s, begun is %q", got, p.ActiveRotation(s))
	}
	assertAllCurrent(t, p, s, startTime)
	assertHandshakes(s, original, false)
	assertHandshakes(original, s, false)
	for _, kind := range p.CAs() {
		for from := pki.NotBegun; from <= pki.Rotated; from++ {
			if repeated := must(pki.AdvanceRotation(p, kind, from, "r1", s, startTime))(t); !maps.EqualFunc(repeated, s[kind], bytes.Equal) {
				t.Errorf("%s changes again at stage %s", kind, from)
			}
		}
	}
}

// TestRotationOfALostCA verifies that a rotation also replaces a CA whose key or Secret is lost. Its leaves are kept
// until the next CA signs.
func TestRotationOfALostCA(t *testing.T) {
	p := newPlan()
	for name, lose := range map[string]func(secretsMap){
		"the key":    func(s secretsMap) { delete(s[pki.ClientCA], "tls.key") },
		"the Secret": func(s secretsMap) { delete(s, pki.ClientCA) },
	} {
		t.Run(name, func(t *testing.T) {
			s := newPKI(t, p, startTime)
			lose(s)
			leaf := string(s[pki.MemberTLS]["server.crt"])
			advanceAllCAs(t, p, s, pki.NotBegun, startTime)
			if string(s[pki.MemberTLS]["server.crt"]) != leaf {
				t.Error("a leaf was issued by a CA without a key")
			}
			user := must(pki.UserTLS(s[pki.ClientTLS]))(t)
			if !canConnect(t, newServerConfig(t, s[pki.MemberTLS], "server", "client-ca.crt"), tlsDialer(user, memberHost)) {
				t.Error("clients and members do not accept each other")
			}
			finishRotation(t, p, s)
			if string(s[pki.MemberTLS]["server.crt"]) == leaf {
				t.Error("the old leaf is left")
			}
		})
	}
}

// TestNextKeyIsLost verifies that a new next CA is announced if the next key is missing or wrong before it has signed
// anything. The other CAs wait at the stage that they have reached.
func TestNextKeyIsLost(t *testing.T) {
	p := newPlan()
	for name, key := range map[string][]byte{"missing": nil, "another's": newPKI(t, p, startTime)[pki.PeerCA]["tls.key"]} {
		t.Run(name, func(t *testing.T) {
			s := newPKI(t, p, startTime)
			advanceAllCAs(t, p, s, pki.NotBegun, startTime)
			oldNextCert := s[pki.PeerCA]["next.crt"]
			s[pki.PeerCA]["next.key"] = key
			advanceAllCAs(t, p, s, pki.Announced, startTime)
			if got := p.Stage(s, "r1"); got != pki.Announced || string(s[pki.PeerCA]["next.crt"]) == string(oldNextCert) {
				t.Fatalf("the stage is %s", got)
			}
			finishRotation(t, p, s)
		})
	}
}

// TestAnnouncedTooEarly verifies that a CA announced while the clock was ahead is replaced, because its leaves would
// not be accepted yet.
func TestAnnouncedTooEarly(t *testing.T) {
	p := newPlan()
	s := newPKI(t, p, startTime)
	advanceAllCAs(t, p, s, pki.NotBegun, startTime.Add(24*time.Hour))
	notYetValidCert := s[pki.PeerCA]["next.crt"]
	advanceAllCAs(t, p, s, pki.Announced, startTime)
	if got := p.Stage(s, "r1"); got != pki.Announced || string(s[pki.PeerCA]["next.crt"]) == string(notYetValidCert) {
		t.Errorf("the stage is %s, and the early CA is kept", got)
	}
}

// TestHasStartedRotation verifies that a requested rotation runs only once, even if an automatic rotation follows or a
// CA Secret is lost.
func TestHasStartedRotation(t *testing.T) {
	p := newPlan()
	s := newPKI(t, p, startTime)
	if p.HasStartedRotation(s, "r1") {
		t.Error("the rotation is reported as started too early")
	}
	for _, name := range []string{"r1", pki.ExpiryRotationName("r1", startTime)} {
		for from := pki.NotBegun; from <= pki.Retiring; from++ {
			for _, kind := range p.CAs() {
				s[kind] = must(pki.AdvanceRotation(p, kind, from, name, s, startTime))(t)
			}
		}
		if !p.HasStartedRotation(s, "r1") || p.HasStartedRotation(s, "r") || p.HasStartedRotation(s, "r2") {
			t.Errorf("after %q: r1 %t, r %t, r2 %t", name, p.HasStartedRotation(s, "r1"), p.HasStartedRotation(s, "r"), p.HasStartedRotation(s, "r2"))
		}
	}
	delete(s, pki.PeerCA)
	if !p.HasStartedRotation(s, "r1") || p.ActiveRotation(s) != "" {
		t.Error("a lost Secret restarts the rotation")
	}
}

// TestHasPartialStep verifies that an interrupted step is distinguished from a completed one, and from a re-announced
// CA whose bundle the members do not have yet.
func TestHasPartialStep(t *testing.T) {
	p := newPlan()
	s := newPKI(t, p, startTime)
	for from := pki.NotBegun; from <= pki.Retiring; from++ {
		if p.HasPartialStep(s, "r1") {
			t.Errorf("lagging before the step from %s", from)
		}
		s[pki.PeerCA] = must(pki.AdvanceRotation(p, pki.PeerCA, from, "r1", s, startTime))(t)
		if !p.HasPartialStep(s, "r1") {
			t.Errorf("the step from %s was cut short, and that is not seen", from)
		}
		advanceAllCAs(t, p, s, from, startTime)
	}
	s = newPKI(t, p, startTime)
	advanceAllCAs(t, p, s, pki.NotBegun, startTime)
	delete(s[pki.PeerCA], "next.key")
	for _, kind := range []pki.Kind{pki.PeerCA, pki.ClientCA, pki.ControlCA} {
		s[kind] = must(pki.AdvanceRotation(p, kind, pki.Announced, "r1", s, startTime))(t)
	}
	if p.HasPartialStep(s, "r1") {
		t.Error("the bundle of a re-announced CA is treated as distributed")
	}
}
