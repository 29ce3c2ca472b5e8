package pki_test

import (
	"maps"
	"slices"
	"testing"
	"time"

	"github.com/quorate/quorate/internal/lib/pki"
	"github.com/quorate/quorate/internal/member/memberapi"
)

var startTime = time.Date(2026, 11, 22, 12, 0, 0, 0, time.UTC)

const day = 24 * time.Hour

func newPlan() pki.Plan {
	return pki.Plan{
		Cluster: "demo", Namespace: "prod",
		PeersService: "demo-peers", ClientService: "demo-client",
		Domains: []string{"cluster.local"},
	}
}

// newCAs creates the CAs of the plan.
func newCAs(t *testing.T, p pki.Plan, now time.Time) secretsMap {
	t.Helper()
	secrets := secretsMap{}
	for _, kind := range p.CAs() {
		secrets[kind] = createCA(t, p, kind, now)
	}
	return secrets
}

// newPKI creates and issues all Secrets of the plan.
func newPKI(t *testing.T, p pki.Plan, now time.Time) secretsMap {
	t.Helper()
	secrets := newCAs(t, p, now)
	for _, kind := range p.Kinds() {
		if !kind.IsCA() {
			secrets[kind] = mustIssue(t, p, kind, secrets, now)
		}
	}
	return secrets
}

func createCA(t *testing.T, p pki.Plan, kind pki.Kind, now time.Time) pki.Content {
	t.Helper()
	return must(pki.NewCA(p, kind, now))(t)
}

func mustIssue(t *testing.T, p pki.Plan, kind pki.Kind, secrets map[pki.Kind]pki.Content, now time.Time) pki.Content {
	t.Helper()
	return must(pki.Issue(p, kind, secrets, now))(t)
}

// assertAllCurrent checks that every Secret is reported as Current.
func assertAllCurrent(t *testing.T, p pki.Plan, s secretsMap, now time.Time) {
	t.Helper()
	if a := pki.Assess(p, s, now); len(a.ReportsWith(pki.Current)) != len(a.Reports) {
		t.Errorf("not current: %+v", a.Reports)
	}
}

func TestKeysOfSecrets(t *testing.T) {
	tlsKeys := []string{"ca.crt", "tls.crt", "tls.key"}
	control := []string{"control-ca.crt", "control.crt", "control.key"}
	want := map[pki.Kind][]string{
		pki.PeerCA: tlsKeys, pki.ClientCA: tlsKeys, pki.ControlCA: tlsKeys, pki.ClientTLS: tlsKeys,
		pki.MemberTLS: slices.Concat([]string{"client-ca.crt"}, control,
			[]string{"peer-ca.crt", "peer.crt", "peer.key", "server.crt", "server.key", "token.key"}),
		pki.OperatorTLS: slices.Concat([]string{"client-ca.crt", "client.crt", "client.key"}, control),
	}
	for kind, content := range newPKI(t, newPlan(), startTime) {
		if keys := slices.Sorted(maps.Keys(content)); !slices.Equal(keys, want[kind]) {
			t.Errorf("%s: keys %v, want %v", kind, keys, want[kind])
		}
	}
}

// TestRestoreHasItsOwnName verifies that the restore Job gets its own certificate, and only if the plan asks for it.
func TestRestoreHasItsOwnName(t *testing.T) {
	p := newPlan()
	p.IssueRestoreCert = true
	secrets := newPKI(t, p, startTime)
	cert := parseCertificate(t, secrets[pki.OperatorTLS]["restore.crt"])
	if cert.Subject.CommonName != memberapi.RestoreCommonName || len(secrets[pki.OperatorTLS]["restore.key"]) == 0 {
		t.Errorf("common name %q", cert.Subject.CommonName)
	}
	if got := newPKI(t, newPlan(), startTime)[pki.OperatorTLS]["restore.crt"]; len(got) > 0 {
		t.Error("a restore certificate was issued without a restore")
	}
}

func TestNamesAndLifetimes(t *testing.T) {
	secrets := newPKI(t, newPlan(), startTime)
	members := []string{"*.demo-peers.prod.svc", "*.demo-peers.prod.svc.cluster.local"}
	server := append(slices.Clone(members), "demo-client.prod.svc", "demo-client.prod.svc.cluster.local",
		"demo-client", "demo-client.prod", "localhost")
	for _, tc := range []struct {
		kind     pki.Kind
		key      string
		name     string
		dns, ips []string
		lifetime time.Duration
	}{
		{pki.PeerCA, "tls.crt", "demo-peer-ca", nil, nil, pki.CAValidity},
		{pki.ClientCA, "tls.crt", "demo-client-ca", nil, nil, pki.CAValidity},
		{pki.ControlCA, "tls.crt", "demo-control-ca", nil, nil, pki.CAValidity},
		{pki.MemberTLS, "peer.crt", "demo-peer", members, nil, 90 * day},
		{pki.MemberTLS, "server.crt", "demo-server", server, []string{"127.0.0.1", "::1"}, 90 * day},
		{pki.MemberTLS, "control.crt", "demo-control", members, nil, 90 * day},
		{pki.OperatorTLS, "client.crt", "root", nil, nil, 90 * day},
		{pki.OperatorTLS, "control.crt", memberapi.OperatorCommonName, nil, nil, 90 * day},
		{pki.ClientTLS, "tls.crt", "demo-client", nil, nil, 90 * day},
	} {
		cert := parseCertificate(t, secrets[tc.kind][tc.key])
		if cert.Subject.CommonName != tc.name {
			t.Errorf("%s/%s: common name %q, want %q", tc.kind, tc.key, cert.Subject.CommonName, tc.name)
		}
		if !slices.Equal(cert.DNSNames, tc.dns) {
			t.Errorf("%s/%s: DNS names %q, want %q", tc.kind, tc.key, cert.DNSNames, tc.dns)
		}
		var ips []string
		for _, ip := range cert.IPAddresses {
			ips = append(ips, ip.String())
		}
		if !slices.Equal(ips, tc.ips) {
			t.Errorf("%s/%s: IP addresses %q, want %q", tc.kind, tc.key, ips, tc.ips)
		}
		if want := startTime.Add(-5 * time.Minute); !cert.NotBefore.Equal(want) {
			t.Errorf("%s/%s: begins %s, want %s", tc.kind, tc.key, cert.NotBefore, want)
		}
		if want := startTime.Add(tc.lifetime); !cert.NotAfter.Equal(want) {
			t.Errorf("%s/%s: ends %s, want %s", tc.kind, tc.key, cert.NotAfter, want)
		}
	}
}

func TestDomainsAreNormalized(t *testing.T) {
	p := newPlan()
	p.Domains = []string{"Corp.Example.", "", "corp.example", "cluster.local"}
	secrets := newPKI(t, p, startTime)
	got := parseCertificate(t, secrets[pki.MemberTLS]["peer.crt"]).DNSNames
	want := []string{"*.demo-peers.prod.svc", "*.demo-peers.prod.svc.corp.example", "*.demo-peers.prod.svc.cluster.local"}
	if !slices.Equal(got, want) {
		t.Errorf("DNS names %q, want %q", got, want)
	}
}

func TestSecretNames(t *testing.T) {
	for kind, want := range map[pki.Kind]string{
		pki.PeerCA: "demo-peer-ca", pki.ClientCA: "demo-client-ca", pki.ControlCA: "demo-control-ca",
		pki.MemberTLS: "demo-member-tls", pki.OperatorTLS: "demo-operator-tls", pki.ClientTLS: "demo-client-tls",
	} {
		if got := kind.SecretName("demo"); got != want {
			t.Errorf("%s, want %s", got, want)
		}
	}
}

func TestNewCAAndIssueRejectWrongKind(t *testing.T) {
	if _, err := pki.NewCA(newPlan(), pki.MemberTLS, startTime); err == nil {
		t.Error("created a CA into the members' Secret")
	}
	if _, err := pki.Issue(newPlan(), pki.PeerCA, newPKI(t, newPlan(), startTime), startTime); err == nil {
		t.Error("issued a CA")
	}
}
