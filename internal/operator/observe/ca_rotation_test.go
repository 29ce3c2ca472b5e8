package observe

import (
	"testing"
	"time"

	"github.com/quorate/quorate/internal/lib/pki"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// TestRotationName verifies which CA rotation is continued or started.
func TestRotationName(t *testing.T) {
	t.Parallel()
	p := pki.Plan{Cluster: "demo"}
	caDue := pki.Assessment{Reports: []pki.Report{{Kind: pki.PeerCA, Finding: pki.RenewDue, NotAfter: now}}}
	leafDue := pki.Assessment{Reports: []pki.Report{{Kind: pki.MemberTLS, Finding: pki.RenewDue, NotAfter: now}}}
	caSecrets := func(rotation string, hasNextCA bool) map[pki.Kind]pki.Content {
		content, err := pki.NewCA(p, pki.PeerCA, now)
		must(t, err)
		content[pki.KeyRotation] = []byte(rotation)
		if hasNextCA {
			content[pki.KeyNextCert] = content[pki.KeyCert]
		}
		return map[pki.Kind]pki.Content{pki.PeerCA: content}
	}
	for _, c := range []struct {
		name       string
		secrets    map[pki.Kind]pki.Content
		requested  string
		assessment pki.Assessment
		want       string
	}{
		{"no request", caSecrets("", false), "", leafDue, ""},
		{"requested by annotation", caSecrets("", false), "leaked", pki.Assessment{}, "leaked"},
		{"a started rotation continues", caSecrets("first", true), "second", caDue, "first"},
		{"a started rotation continues without the annotation", caSecrets("first", true), "", pki.Assessment{}, "first"},
		{"an annotation starts only one rotation", caSecrets("leaked", false), "leaked", pki.Assessment{}, ""},
		{"an old annotation does not hide expiry", caSecrets("leaked", false), "leaked", caDue, "leaked before 2026-01-01"},
		{"a rotation for expiry does not reactivate the annotation", caSecrets("leaked before 2026-01-01", false), "leaked", pki.Assessment{}, ""},
		{"a CA is close to expiry", caSecrets("", false), "", caDue, " before 2026-01-01"},
		{"a new annotation value", caSecrets("leaked", false), "again", pki.Assessment{}, "again"},
	} {
		if got := selectRotation(&Result{PKI: p, Secrets: c.secrets}, c.requested, c.assessment); got != c.want {
			t.Errorf("%s: %q, want %q", c.name, got, c.want)
		}
	}
}

// TestObserveTrust verifies that the agent's report determines how far a change of CAs has propagated to a member.
func TestObserveTrust(t *testing.T) {
	t.Parallel()
	secret := pki.Content{"peer-ca.crt": []byte("p"), "client-ca.crt": []byte("c"), "control-ca.crt": []byte("o"), "peer.crt": []byte("1")}
	etcdCADigest := memberapi.TrustDigest([]byte("p"), []byte("c"))
	current := memberapi.Trust{
		OnDisk: etcdCADigest, Loaded: etcdCADigest, Control: memberapi.TrustDigest([]byte("o")), Leaves: memberapi.TrustDigest([]byte("1"), nil, nil),
	}
	trustWith := func(change func(*memberapi.Trust)) *memberapi.Trust {
		trust := current
		change(&trust)
		return &trust
	}
	for name, c := range map[string]struct {
		reported    *memberapi.Trust
		want        state.TrustState
		wantRestart bool
	}{
		"incomplete report":          {nil, "", false},
		"up to date":                 {&current, state.TrustLoaded, false},
		"CAs on disk but not loaded": {trustWith(func(t *memberapi.Trust) { t.Loaded = "old" }), state.TrustOnDisk, true},
		"old etcd CAs on disk":       {trustWith(func(t *memberapi.Trust) { t.OnDisk, t.Loaded = "old", "old" }), state.TrustPending, false},
		"old control CA":             {trustWith(func(t *memberapi.Trust) { t.Control = "old" }), state.TrustPending, false},
		"old leaf certificates":      {trustWith(func(t *memberapi.Trust) { t.Leaves = "old" }), state.TrustPending, false},
		"etcd is not running":        {trustWith(func(t *memberapi.Trust) { t.Loaded = "" }), state.TrustLoaded, false},
	} {
		res := &Result{Secrets: map[pki.Kind]pki.Content{pki.MemberTLS: secret}}
		res.Observation.Members = []state.Member{{Name: "demo-0", Agent: &memberapi.Report{Trust: c.reported}}, {Name: "demo-1"}}
		res.observeTrust()
		m := res.Observation.Members[0]
		if m.Trust != c.want || (m.RestartChanges != "") != c.wantRestart ||
			res.Observation.Certificates.TrustDigest != etcdCADigest || res.Observation.Members[1].Trust != "" {
			t.Errorf("%s: %q, stale %q", name, m.Trust, m.RestartChanges)
		}
	}
}

// TestRotationGracePeriod verifies that the observer reports the end of a stage's grace period, and schedules the next
// check for it.
func TestRotationGracePeriod(t *testing.T) {
	t.Parallel()
	p := pki.Plan{Cluster: "demo", GracePeriod: 24 * time.Hour}
	secrets := map[pki.Kind]pki.Content{}
	for _, kind := range p.CAs() {
		ca, err := pki.NewCA(p, kind, now)
		if err == nil {
			secrets[kind] = ca
			secrets[kind], err = pki.AdvanceRotation(p, kind, pki.NotBegun, "r1", secrets, now)
		}
		must(t, err)
	}
	for elapsed, wantUntil := range map[time.Duration]string{23 * time.Hour: "2026-01-02T12:00:00Z", 25 * time.Hour: ""} {
		o, res := &Observer{Now: func() time.Time { return now.Add(elapsed) }}, &Result{PKI: p, Secrets: secrets}
		o.observeCARotation(newCluster(), res, pki.Assessment{})
		r := res.Observation.Certificates.Rotation
		if r == nil || r.Stage != state.RotationAnnounced || r.GracePeriodEnd != wantUntil || res.NextCheck.IsZero() != (wantUntil == "") {
			t.Errorf("after %s: %+v, next %s", elapsed, r, res.NextCheck)
		}
	}
}
