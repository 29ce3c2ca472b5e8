package undo

import (
	"context"
	"crypto/x509"
	"encoding/json"
	"encoding/pem"
	"fmt"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"
	"google.golang.org/grpc"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/history"
	"github.com/quorate/quorate/internal/plugin/exit"
	"github.com/quorate/quorate/internal/plugin/plugintest"
	"github.com/quorate/quorate/test/realmember"
)

// membersUnderTest runs history against Quorate's own members.
type membersUnderTest struct {
	etcdUnderTest
	cluster *realmember.Cluster
}

func (m membersUnderTest) succeed(_ any, err error) {
	m.t.Helper()
	plugintest.Must(m.t, err)
}

// addUser adds a user who may read and write a prefix.
func (m membersUnderTest) addUser(name, prefix string) {
	ctx := m.t.Context()
	m.succeed(m.UserAdd(ctx, name, "secret"))
	m.succeed(m.RoleAdd(ctx, prefix))
	m.succeed(m.UserGrantRole(ctx, name, prefix))
	m.succeed(m.RoleGrantPermission(ctx, prefix, prefix, clientv3.GetPrefixRangeEnd(prefix), clientv3.PermissionType(clientv3.PermReadWrite)))
}

// dialerOf returns the dialer for the clients of one member. They have the address 127.0.0.10 for the first member, and so on.
func dialerOf(member int) *net.Dialer {
	return &net.Dialer{LocalAddr: &net.TCPAddr{IP: net.IPv4(127, 0, 0, byte(10+member))}}
}

// connect returns a client of one member. It logs in with a password if config has one.
func (m membersUnderTest) connect(member int, commonName string, config clientv3.Config) etcdUnderTest {
	var err error
	config.TLS, err = m.cluster.ClientTLS(commonName)
	plugintest.Must(m.t, err)
	config.Endpoints, config.Logger = m.cluster.Endpoints[member:member+1], zap.NewNop()
	config.DialOptions = []grpc.DialOption{grpc.WithContextDialer(func(ctx context.Context, address string) (net.Conn, error) {
		return dialerOf(member).DialContext(ctx, "tcp", address)
	})}
	client, err := clientv3.New(config)
	plugintest.Must(m.t, err)
	m.t.Cleanup(func() { _ = client.Close() })
	return etcdUnderTest{client, m.t}
}

// postJSON calls the JSON API of one member, and returns the token in the response, if any.
func (m membersUnderTest) postJSON(member int, token, path, body string) string {
	config, err := m.cluster.ClientTLS("")
	plugintest.Must(m.t, err)
	request, err := http.NewRequestWithContext(m.t.Context(), http.MethodPost, m.cluster.Endpoints[member]+path, strings.NewReader(body))
	if plugintest.Must(m.t, err); token != "" {
		request.Header.Set("Authorization", token)
	}
	response, err := (&http.Transport{TLSClientConfig: config, DialContext: dialerOf(member).DialContext, DisableKeepAlives: true}).RoundTrip(request)
	plugintest.Must(m.t, err)
	defer func() { _ = response.Body.Close() }()
	var decoded struct{ Token, Message string }
	if plugintest.Must(m.t, json.NewDecoder(response.Body).Decode(&decoded)); response.StatusCode != http.StatusOK {
		m.t.Fatalf("%s: %s", path, decoded.Message)
	}
	return decoded.Token
}

// flagsOf returns the flags with which the plugin reaches all members as a user.
func (m membersUnderTest) flagsOf(user string) string {
	config, err := m.cluster.ClientTLS(user)
	plugintest.Must(m.t, err)
	key, err := x509.MarshalPKCS8PrivateKey(config.Certificates[0].PrivateKey)
	plugintest.Must(m.t, err)
	file := filepath.Join(m.t.TempDir(), "client.pem")
	text := pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: config.Certificates[0].Certificate[0]})
	plugintest.Must(m.t, os.WriteFile(file, append(text, pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: key})...), 0o600))
	return fmt.Sprintf(" --endpoints %s --cacert %s --cert %s --key %[3]s",
		strings.Join(m.cluster.Endpoints, ","), filepath.Join(m.cluster.TLSDir, "client-ca.crt"), file)
}

// requireRows checks the table of history without its alignment and its revisions. A time since start is written as TIME.
func (m membersUnderTest) requireRows(printed string, start time.Time, want ...string) {
	m.t.Helper()
	table, _, _ := strings.Cut(printed, "\n\n")
	var got []string
	for _, row := range strings.Split(table, "\n")[1:] {
		cells := strings.Fields(row)
		if at, err := time.Parse(time.RFC3339, cells[0]); err == nil && at.After(start.Add(-2*time.Second)) && at.Before(time.Now()) {
			cells[0] = "TIME"
		}
		got = append(got, strings.Join(append(cells[:3], cells[4:]...), " "))
	}
	if got, want := strings.Join(got, "\n"), strings.Join(want, "\n"); got != want {
		m.t.Fatalf("got the rows\n%s\nwant\n%s", got, want)
	}
}

// TestHistoryNamesWriter writes through three members, with a certificate, a password and JSON. A user sees the writers of its own keys, a hostile
// name stays in its cell, and the writes of a member that is down or has restarted are unknown.
func TestHistoryNamesWriter(t *testing.T) {
	t.Parallel()
	cluster, err := realmember.Start(t.Context(), t.TempDir(), 3, "bcrypt-cost=4")
	t.Cleanup(cluster.Close)
	plugintest.Must(t, err)
	m, put := membersUnderTest{etcdUnderTest{cluster.Etcd, t}, cluster}, clientv3.OpPut
	const hostile, quoted = "eve\x1b[2J\nroot\t\u009b\u202e", `"eve\x1b[2J\nroot\t\u009b\u202e"`
	start := time.Now()
	m.connect(0, hostile, clientv3.Config{}).do(put("/orders/0", "")) // While authentication is off, a certificate can have any name.
	m.addUser("orders", "/orders/")
	const billingInEtcd = "quorate-billing-bbc1345d-0fb2-42c5-9d05-e8d728299a30" // the EtcdUser billing
	m.addUser(billingInEtcd, "/billing/")
	m.succeed(m.UserAdd(t.Context(), "root", "secret"))
	m.succeed(m.RoleAdd(t.Context(), "root"))
	m.succeed(m.UserGrantRole(t.Context(), "root", "root"))
	m.succeed(m.AuthEnable(t.Context()))
	for i := range cluster.Members { // A linearizable read makes each member apply that.
		m.succeed(m.connect(i, "root", clientv3.Config{}).Get(t.Context(), "any"))
	}

	orders, billing := m.connect(1, "orders", clientv3.Config{}), m.connect(2, "", clientv3.Config{Username: billingInEtcd, Password: "secret"})
	orders.do(put("/orders/1", "paid"), put("/orders/2", "paid"))
	m.postJSON(2, m.postJSON(2, "", "/v3/auth/authenticate", `{"name":"orders","password":"secret"}`), "/v3/kv/put", `{"key":"L29yZGVycy8z"}`)
	lease, err := billing.Grant(t.Context(), 3600)
	plugintest.Must(t, err)
	m.succeed(billing.Put(t.Context(), "/billing/lock", "", clientv3.WithLease(lease.ID)))
	m.succeed(billing.Revoke(t.Context(), lease.ID))
	m.succeed(m.connect(0, "root", clientv3.Config{}).Delete(t.Context(), "/orders/", clientv3.WithPrefix()))
	m.succeed(billing.Delete(t.Context(), "/billing/missing")) // Its response has the revision of root's deletion.

	asRoot, asOrders := m.flagsOf("root"), m.flagsOf("orders")
	rows := []string{
		"TIME root 127.0.0.10 delete 4 /orders/0 to /orders/3",
		"TIME billing 127.0.0.12 revoke lease 1 /billing/lock",
		"TIME billing 127.0.0.12 put 1 /billing/lock",
		"TIME orders 127.0.0.12 put 1 /orders/3",
		"TIME orders 127.0.0.11 put 2 /orders/1 to /orders/2",
		"TIME " + quoted + " 127.0.0.10 put 1 /orders/0",
	}
	m.requireRows(m.run(exit.OK, "history"+asRoot), start, rows...)
	ofOrders := "history --prefix /orders/" + asOrders
	m.requireRows(m.run(exit.OK, ofOrders, "To undo the deletion of 4 keys"), start, rows[0], rows[3], rows[4], rows[5])
	m.run(exit.Failed, "history --prefix /billing/"+asOrders, "permission denied")
	if printed := m.run(exit.OK, ofOrders+" -o json", `"user": "root"`, `"address": "127.0.0.11"`); strings.ContainsAny(printed, "\x1b\u009b\u202e") {
		t.Error("the JSON has control characters")
	}

	const forgotten = "unknown unknown unknown put 2 /orders/1 to /orders/2"
	cluster.Members[1].Stop()
	m.requireRows(m.run(exit.OK, ofOrders, "A writer is unknown if", "No answer from "+cluster.Endpoints[1]), start, rows[0], rows[3], forgotten, rows[5])
	plugintest.Must(t, cluster.Members[1].Start())
	plugintest.Must(t, cluster.AwaitReady(t.Context()))
	m.requireRows(m.run(exit.OK, ofOrders, "A writer is unknown if"), start, rows[0], rows[3], forgotten, rows[5])
}

// TestLongEtcdUserIsResolved has two EtcdUsers whose names in etcd differ only in the UID.
func TestLongEtcdUserIsResolved(t *testing.T) {
	eu, us := &v1alpha1.EtcdUser{}, &v1alpha1.EtcdUser{}
	eu.Name, eu.UID = "payments-service-prod-eu", "bbc1345d-0fb2-42c5-9d05-e8d728299a30"
	us.Name, us.UID = "payments-service-prod-us", "abc1345d-0fb2-42c5-9d05-e8d728299a31"
	changes := []timedChange{{Writer: &history.Writer{User: us.Username()}}, {}, {Writer: &history.Writer{User: "root"}}}
	resolveEtcdUsers(t.Context(), plugintest.NewSession(t, nil, eu, us), changes)
	if got := changes[0].Writer.User + " " + changes[2].Writer.User; got != us.Name+" root" {
		t.Errorf("the writers are %s", got)
	}
}
