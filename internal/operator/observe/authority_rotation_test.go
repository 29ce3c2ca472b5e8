package observe

import (
	"testing"
	"time"

	"github.com/quorate/quorate/internal/lib/pki"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// Which rotation is to go on, or to begin.
func TestRotationName(t *testing.T) {
	t.Parallel()
	p := pki.Plan{Cluster: "demo"}
	due := pki.Assessment{Reports: []pki.Report{{Kind: pki.PeerCA, Finding: pki.RenewDue, NotAfter: now}}}
	leafDue := pki.Assessment{Reports: []pki.Report{{Kind: pki.MemberTLS, Finding: pki.RenewDue, NotAfter: now}}}
	ca := func(rotation string, next bool) map[pki.Kind]pki.Content {
		authority, err := pki.NewCA(p, pki.PeerCA, now)
		must(t, err)
		authority[pki.KeyRotation] = []byte(rotation)
		if next {
			authority[pki.KeyNextCert] = authority[pki.KeyCert]
		}
		return map[pki.Kind]pki.Content{pki.PeerCA: authority}
	}
	for _, c := range []struct {
		name    string
		secrets map[pki.Kind]pki.Content
		asked   string
		found   pki.Assessment
		want    string
	}{
		{"nothing is asked for", ca("", false), "", leafDue, ""},
		{"a person asks", ca("", false), "leaked", pki.Assessment{}, "leaked"},
		{"what was begun goes on", ca("first", true), "second", due, "first"},
		{"and without the annotation", ca("first", true), "", pki.Assessment{}, "first"},
		{"an annotation that stays is obeyed once", ca("leaked", false), "leaked", pki.Assessment{}, ""},
		{"and hides no age", ca("leaked", false), "leaked", due, "leaked before 2026-01-01"},
		{"which does not make it asked for again", ca("leaked before 2026-01-01", false), "leaked", pki.Assessment{}, ""},
		{"an authority becomes old", ca("", false), "", due, " before 2026-01-01"},
		{"another word", ca("leaked", false), "again", pki.Assessment{}, "again"},
	} {
		if got := rotationName(&Result{PKI: p, Secrets: c.secrets}, c.asked, c.found); got != c.want {
			t.Errorf("%s: %q, want %q", c.name, got, c.want)
		}
	}
}

// How far a change of whom to trust has come to a member, by its agent's word.
func TestTrusts(t *testing.T) {
	t.Parallel()
	secret := pki.Content{"peer-ca.crt": []byte("p"), "client-ca.crt": []byte("c"), "control-ca.crt": []byte("o"), "peer.crt": []byte("1")}
	etcd := memberapi.TrustDigest([]byte("p"), []byte("c"))
	current := memberapi.Trust{
		OnDisk: etcd, Loaded: etcd, Control: memberapi.TrustDigest([]byte("o")), Leaves: memberapi.TrustDigest([]byte("1"), nil, nil),
	}
	with := func(change func(*memberapi.Trust)) *memberapi.Trust {
		trust := current
		change(&trust)
		return &trust
	}
	for name, c := range map[string]struct {
		told  *memberapi.Trust
		want  state.Trust
		stale bool
	}{
		"an older agent":             {nil, "", false},
		"all is there":               {&current, state.TrustLoaded, false},
		"etcd has not read it":       {with(func(t *memberapi.Trust) { t.Loaded = "old" }), state.TrustOnDisk, true},
		"the node has not brought":   {with(func(t *memberapi.Trust) { t.OnDisk, t.Loaded = "old", "old" }), state.TrustAwaited, false},
		"nor the control port's":     {with(func(t *memberapi.Trust) { t.Control = "old" }), state.TrustAwaited, false},
		"nor the new certificates":   {with(func(t *memberapi.Trust) { t.Leaves = "old" }), state.TrustAwaited, false},
		"it does not run: reads all": {with(func(t *memberapi.Trust) { t.Loaded = "" }), state.TrustLoaded, false},
	} {
		s := &Result{Secrets: map[pki.Kind]pki.Content{pki.MemberTLS: secret}}
		s.Observation.Members = []state.Member{{Name: "demo-0", Agent: &memberapi.Report{Trust: c.told}}, {Name: "demo-1"}}
		s.trusts()
		m := s.Observation.Members[0]
		if m.Trust != c.want || (m.RestartChanges != "") != c.stale || s.Observation.Certificates.Trust != etcd || s.Observation.Members[1].Trust != "" {
			t.Errorf("%s: %q, stale %q", name, m.Trust, m.RestartChanges)
		}
	}
}

// A stage lasts as long as clients have: the observer says until when, and looks again then.
func TestUntil(t *testing.T) {
	t.Parallel()
	p := pki.Plan{Cluster: "demo", Grace: 24 * time.Hour}
	secrets := map[pki.Kind]pki.Content{}
	for _, kind := range p.CAs() {
		authority, err := pki.NewCA(p, kind, now)
		if err == nil {
			secrets[kind] = authority
			secrets[kind], err = pki.Turn(p, kind, pki.NotBegun, "r1", secrets, now)
		}
		must(t, err)
	}
	for after, until := range map[time.Duration]string{23 * time.Hour: "2026-01-02T12:00:00Z", 25 * time.Hour: ""} {
		o, s := &Observer{Now: func() time.Time { return now.Add(after) }}, &Result{PKI: p, Secrets: secrets}
		o.rotation(cluster(), s, pki.Assessment{})
		r := s.Observation.Certificates.Rotation
		if r == nil || r.Stage != state.RotationAnnounced || r.Until != until || s.NextCheck.IsZero() != (until == "") {
			t.Errorf("after %s: %+v, next %s", after, r, s.NextCheck)
		}
	}
}
