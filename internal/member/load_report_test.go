package member

import (
	"encoding/base64"
	"fmt"
	"slices"
	"strings"
	"testing"

	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/lib/load"
	"github.com/quorate/quorate/internal/member/etcdline"
	"github.com/quorate/quorate/internal/member/filter"
)

// listLoadNames returns the names in the report that a client gets.
func (m *sharedMember) listLoadNames(c *clientv3.Client) (names []string) {
	report, err := load.Read(m.ctx, c.ActiveConnection())
	must(m.t, err)
	for _, client := range report.Clients {
		if client.Address.IsValid() {
			names = append(names, "address of "+client.User)
		}
	}
	for _, p := range report.Prefixes {
		names = append(names, string(p.Prefix))
	}
	for _, s := range report.Space {
		names = append(names, "space of "+s.User)
	}
	return names
}

// TestLoadReportIsPrivate verifies who learns which names, also of a JSON client, and that no key gets into a metric.
func TestLoadReportIsPrivate(t *testing.T) {
	t.Parallel()
	m := newSharedMember(t)
	m.limitUsers(etcd.UserLimits{SpaceBytes: 1 << 20}, "blue", "green")
	web := m.webClient("green")
	web.logIn("green")
	putKey(t, m.blue, "/blue/secret", "1")
	web.requireOK("/v3/kv/put", fmt.Sprintf(`{"key": %q, "value": "MQ=="}`, base64.StdEncoding.EncodeToString([]byte("/green/secret"))), "revision")
	m.requireRefused("permission denied", m.do(m.green, clientv3.OpPut("/blue/planted", "")))

	ofBlue, ofGreen := []string{"/blue/secret", "address of blue", "space of blue"}, []string{"/green/secret", "address of green", "space of green"}
	for caller, c := range map[string]struct {
		client *clientv3.Client
		shown  []string
	}{"root": {m.root, slices.Concat(ofBlue, ofGreen)}, "blue": {m.blue, ofBlue}, "green": {m.green, ofGreen}} {
		got := m.listLoadNames(c.client)
		for _, name := range slices.Concat(ofBlue, ofGreen, []string{"/blue/planted"}) {
			if slices.Contains(got, name) != slices.Contains(c.shown, name) {
				t.Errorf("%s gets %q, which is wrong about %q", caller, got, name)
			}
		}
	}

	if _, err := load.Read(m.ctx, m.clientOf("stranger").ActiveConnection()); err == nil {
		t.Error("a stranger gets the report")
	}
	if _, metrics := m.probe("/metrics"); strings.Contains(metrics, "/blue/") || strings.Contains(metrics, "/green/") {
		t.Error("a metric names a key")
	}
}

// TestCostOfUser verifies that the metrics and the log name the user of an expensive read.
func TestCostOfUser(t *testing.T) {
	t.Parallel()
	everythingIsSlow := "warning-apply-duration=0.001ms"
	if etcdline.BinaryVersion().Minor == 5 {
		everythingIsSlow = "experimental-" + everythingIsSlow
	}
	m := newSharedMemberOver(t, false, withSettings(everythingIsSlow))
	c := m.addUser("costly")
	putKey(t, m.root, "/costly/1", tenKiB)
	m.succeed(c.Get(m.ctx, "/costly/", clientv3.WithPrefix()))
	m.grantLease(c)

	const metric = `quorate_member_user_%s_total{user="costly"}`
	if got := m.readMetric(fmt.Sprintf(metric, "read_bytes")); got != float64(len("/costly/1")+len(tenKiB)) {
		t.Errorf("%v bytes were read", got)
	}
	if seconds, leases := m.readMetric(fmt.Sprintf(metric, "request_seconds")), m.readMetric(fmt.Sprintf(metric, "granted_leases")); seconds <= 0 || leases != 1 {
		t.Errorf("got %v seconds and %v leases", seconds, leases)
	}

	isEntry := func(line string) bool {
		return strings.Contains(line, filter.SlowRequestMessage) && strings.Contains(line, `"user":"costly"`) && strings.Contains(line, `"read-bytes":10249`)
	}
	if !slices.ContainsFunc(strings.Split(m.logs.String(), "\n"), isEntry) {
		t.Error("the log has no entry with the user")
	}
}
