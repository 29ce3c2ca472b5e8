package answers

import (
	"crypto/tls"
	"io"
	"net"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/client/pkg/v3/transport"
	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/server/v3/embed"
	"go.etcd.io/etcd/server/v3/etcdserver"
	"go.etcd.io/etcd/server/v3/etcdserver/version"
	"go.uber.org/zap"
	"google.golang.org/grpc"
	"google.golang.org/grpc/grpclog"

	"github.com/quorate/quorate/test/realetcd"
	"github.com/quorate/quorate/test/realmember"
	"github.com/quorate/quorate/test/tier"
)

const password = "secret"

// caller is explained in differences.txt.
type caller struct {
	name string
	// commonName is that of the certificate, which has none by default.
	commonName string
	// login is the user whose token the caller sends.
	login string
	// token is sent without a login.
	token string
}

// callers starts with the only one for whom authentication is off. Its last request turns authentication on.
var callers = []caller{
	{name: "auth-off"},
	{name: "root", login: "root"},
	{name: "user", login: "user"},
	{name: "no-token"},
	{name: "bad-token", token: "abcdefghijklmnop.3"},
	{name: "root-cert", commonName: "root"},
	{name: "user-cert", commonName: "user"},
	{name: "stranger-cert", commonName: "stranger"},
}

const overTLS, overPlaintext = "tls", "plaintext"

var transports = []string{overTLS, overPlaintext}

func (c caller) listTransports() []string {
	if c.commonName != "" {
		return []string{overTLS}
	}
	return transports
}

func (c caller) listRequests() []request {
	switch {
	case c == callers[0]:
		return append(listRequests(), request{"gRPC auth enable", (*connection).sendGRPC, "etcdserverpb.Auth.AuthEnable", "{}"})
	case c.commonName != "": // etcd refuses all requests to its JSON API before it looks at them, so two are enough.
		return slices.DeleteFunc(listRequests(), func(r request) bool {
			return (strings.HasPrefix(r.path, "/v3/") || strings.HasPrefix(r.path, "/v3beta/")) && r.name != "range" && r.name != "WebSocket watch"
		})
	default:
		return listRequests()
	}
}

// TestSameAnswersAsEtcd fails unless differences.txt has exactly the answers that differ, each with a reason.
func TestSameAnswersAsEtcd(t *testing.T) {
	tier.Declare(t, 13*tier.Seconds)
	grpclog.SetLoggerV2(grpclog.NewLoggerV2(io.Discard, io.Discard, io.Discard)) // The gateways log each stream that a client closes.
	explained := readDifferences(t)
	var found []difference
	for _, transport := range transports {
		etcd, member := startServers(t, transport == overTLS)
		for _, c := range callers {
			if !slices.Contains(c.listTransports(), transport) {
				continue
			}
			toEtcd, toMember := etcd.prepare(c), member.prepare(c)
			for _, r := range c.listRequests() {
				if want, got := r.send(toEtcd, r.path, r.body), r.send(toMember, r.path, r.body); got != want {
					found = append(found, newDifference(c.name+"/"+transport, r.name, want, got))
				}
			}
		}
	}
	if lines := formatDifferences(subtract(found, explained)); lines != "" {
		t.Errorf("these answers differ, and %s has no reason for that:\n%s", goldenFile, lines)
	}
	if lines := formatDifferences(subtract(explained, found)); lines != "" {
		t.Errorf("%s has differences that do not occur:\n%s", goldenFile, lines)
	}
}

// server is a member or plain etcd.
type server struct {
	t       *testing.T
	address string
	// newTLS returns a configuration with a certificate for the common name, or nil for plaintext.
	newTLS func(commonName string) *tls.Config
}

func startServers(t *testing.T, usesTLS bool) (etcd, member *server) {
	start := realmember.StartPlaintext
	if usesTLS {
		start = realmember.Start
	}
	cluster, err := start(t.Context(), t.TempDir(), 1, "bcrypt-cost=4")
	t.Cleanup(cluster.Close)
	must(t, err)
	newTLS := func(commonName string) *tls.Config {
		if !usesTLS {
			return nil
		}
		config, err := cluster.ClientTLS(commonName)
		must(t, err)
		return config
	}
	member = &server{t: t, address: strings.TrimPrefix(cluster.Endpoints[0], "https://"), newTLS: newTLS}
	etcd = &server{t: t, address: net.JoinHostPort(cluster.Hosts[0], "2389"), newTLS: newTLS} // The member's certificate has this host.

	plain := realetcd.New(t, "plain")
	plain.ClientURL, plain.BcryptCost = "http://"+etcd.address, 4
	if usesTLS {
		path := func(name string) string { return filepath.Join(cluster.TLSDir, name) }
		plain.ClientURL = "https://" + etcd.address
		plain.TLS = transport.TLSInfo{CertFile: path("server.crt"), KeyFile: path("server.key"), TrustedCAFile: path("client-ca.crt"), ClientCertAuth: true}
	}
	plain.Start(t, t.TempDir(), embed.ClusterStateFlagNew, plain.Name+"="+plain.PeerURL)
	awaitStorageVersion(t, plain.Server)
	etcd.addUsers()
	member.addUsers()
	return etcd, member
}

// awaitStorageVersion waits for a field of several answers. A new etcd would set it only after some seconds.
func awaitStorageVersion(t *testing.T, s *etcdserver.EtcdServer) {
	monitor := version.NewMonitor(zap.NewNop(), etcdserver.NewServerVersionAdapter(s))
	for deadline := time.Now().Add(answerTimeout); ; time.Sleep(10 * time.Millisecond) {
		monitor.UpdateStorageVersionIfNeeded()
		if stored, cluster := s.StorageVersion(), s.ClusterVersion(); stored != nil && cluster != nil && stored.String() == cluster.String() {
			return
		}
		if time.Now().After(deadline) {
			t.Fatalf("etcd's storage version stays %v", s.StorageVersion())
		}
	}
}

// connectAsRoot logs in if authentication is on.
func (s *server) connectAsRoot() *clientv3.Client {
	client, err := clientv3.New(clientv3.Config{
		Endpoints: []string{s.address}, TLS: s.newTLS(""), Username: "root", Password: password,
		Logger: zap.NewNop(), DialOptions: []grpc.DialOption{grpc.WithNoProxy()},
	})
	must(s.t, err)
	return client
}

func (s *server) addUsers() {
	ctx, root := s.t.Context(), s.connectAsRoot()
	defer root.Close()
	for _, name := range []string{"root", "user"} {
		s.must(root.UserAdd(ctx, name, password))
		s.must(root.RoleAdd(ctx, name))
		s.must(root.UserGrantRole(ctx, name, name))
	}
	s.must(root.RoleGrantPermission(ctx, "user", "/app/", "/app0", clientv3.PermissionType(clientv3.PermReadWrite)))
}

// prepare gives each caller the same keys and leases, even if an earlier request has changed only one of the servers.
func (s *server) prepare(c caller) *connection {
	ctx, root := s.t.Context(), s.connectAsRoot()
	defer root.Close()
	leases, err := root.Leases(ctx)
	must(s.t, err)
	for _, lease := range leases.Leases {
		s.must(root.Revoke(ctx, lease.ID))
	}
	s.must(clientv3.RetryLeaseClient(root).LeaseGrant(ctx, &pb.LeaseGrantRequest{ID: 7, TTL: 3600}))
	s.must(root.Delete(ctx, "", clientv3.WithPrefix()))
	s.must(root.Put(ctx, "/app/k", "v"))

	conn := &connection{t: s.t, address: s.address, tls: s.newTLS(c.commonName), token: c.token}
	if c.login != "" {
		response, err := root.Authenticate(ctx, c.login, password)
		must(s.t, err)
		conn.token = response.Token
	}
	return conn
}

func (s *server) must(_ any, err error) {
	s.t.Helper()
	must(s.t, err)
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
