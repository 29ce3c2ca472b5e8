// Package realetcd runs etcd servers on loopback, in the process of a test or as its child processes.
package realetcd

import (
	"cmp"
	"net/url"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"go.etcd.io/etcd/client/pkg/v3/transport"
	"go.etcd.io/etcd/server/v3/embed"

	"github.com/quorate/quorate/test/freeport"
)

// Member is one embedded etcd server. Etcd is nil before Start and after Close.
type Member struct {
	Name               string
	PeerURL, ClientURL string
	// TLS configures the server certificate and client authentication. It applies only if ClientURL uses https.
	TLS transport.TLSInfo
	// QuotaBytes is the backend quota, or zero for etcd's default.
	QuotaBytes int64
	// BcryptCost is that of password hashes, or zero for etcd's default.
	BcryptCost uint
	// Configure may change the configuration before each start.
	Configure func(*embed.Config)
	*embed.Etcd
}

// New returns a member with reserved ports. It does not start the member.
func New(t testing.TB, name string) *Member {
	t.Helper()
	return &Member{Name: name, PeerURL: "http://" + freeport.Address(t), ClientURL: "http://" + freeport.Address(t)}
}

// StartCluster starts a new cluster with the named members and waits until all are ready.
func StartCluster(t testing.TB, names ...string) []*Member {
	t.Helper()
	var members []*Member
	var initialCluster []string
	for _, name := range names {
		m := New(t, name)
		members, initialCluster = append(members, m), append(initialCluster, name+"="+m.PeerURL)
	}
	dir := t.TempDir()
	for _, m := range members {
		m.launch(t, dir, embed.ClusterStateFlagNew, strings.Join(initialCluster, ","))
	}
	for _, m := range members {
		m.waitUntilReady(t)
	}
	return members
}

// Start starts the member and waits until it is ready. state and initialCluster are the values of etcd's flags
// --initial-cluster-state and --initial-cluster.
func (m *Member) Start(t testing.TB, dir, state, initialCluster string) {
	t.Helper()
	m.launch(t, dir, state, initialCluster)
	m.waitUntilReady(t)
}

// Close stops the member. It is idempotent.
func (m *Member) Close() {
	if m.Etcd != nil {
		m.Etcd.Close()
		m.Etcd = nil
	}
}

func (m *Member) launch(t testing.TB, dir, state, initialCluster string) {
	t.Helper()
	config := embed.NewConfig()
	config.Name, config.Dir, config.LogLevel, config.Logger = m.Name, filepath.Join(dir, m.Name), "fatal", "zap"
	config.UnsafeNoFsync, config.ClientTLSInfo = true, m.TLS
	if m.QuotaBytes > 0 { // etcd counts only committed writes, so each one is committed at once.
		config.QuotaBackendBytes, config.BackendBatchLimit = m.QuotaBytes, 1
	}
	config.BcryptCost = cmp.Or(m.BcryptCost, config.BcryptCost)
	config.TickMs, config.ElectionMs = 20, 200
	config.ClusterState, config.InitialCluster = state, initialCluster
	peer, client := mustParseURL(t, m.PeerURL), mustParseURL(t, m.ClientURL)
	config.ListenPeerUrls, config.AdvertisePeerUrls = []url.URL{peer}, []url.URL{peer}
	config.ListenClientUrls, config.AdvertiseClientUrls = []url.URL{client}, []url.URL{client}
	if m.Configure != nil {
		m.Configure(config)
	}
	var err error
	if m.Etcd, err = embed.StartEtcd(config); err != nil {
		t.Fatalf("start %s: %v", m.Name, err)
	}
	t.Cleanup(m.Close)
}

func (m *Member) waitUntilReady(t testing.TB) {
	t.Helper()
	select {
	case <-m.Server.ReadyNotify():
	case <-time.After(time.Minute):
		t.Fatalf("%s is not ready: it sees the leader %x of %v", m.Name, m.Server.Lead(), m.Server.Cluster().Members())
	}
}

func mustParseURL(t testing.TB, raw string) url.URL {
	t.Helper()
	u, err := url.Parse(raw)
	if err != nil {
		t.Fatal(err)
	}
	return *u
}
