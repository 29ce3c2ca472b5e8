// Package realmember runs Quorate's members with their agents in this process, for tests and benchmarks of the agent's clients.
package realmember

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"math/rand/v2"
	"net"
	"os"
	"path/filepath"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"
	"google.golang.org/grpc"

	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/lib/etcdclient"
	"github.com/quorate/quorate/internal/lib/timeline"
	"github.com/quorate/quorate/internal/member"
	"github.com/quorate/quorate/internal/member/filter"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/member/memberclient"
	"github.com/quorate/quorate/internal/member/server"
	"github.com/quorate/quorate/test/startrace"
)

// Cluster is a formed cluster. All of its ports use mutual TLS.
type Cluster struct {
	Members          []*Member
	Hosts, Endpoints []string
	Timeline         timeline.Record
	// Etcd is a client with root's certificate.
	Etcd *clientv3.Client
	// Target is how the operator's Jobs reach etcd.
	Target etcdclient.Target
	// TLSDir has the files that members mount. It also has NAME.crt and NAME.key for the control port's clients operator, archive,
	// restore and stranger, and client.crt and client.key for etcd's user root.
	TLSDir string

	ca          tls.Certificate
	reservation net.Listener
}

// Member has a loopback address of its own, because the control port is fixed.
type Member struct {
	*member.Member
	config server.Config
	stop   func()
}

// Start forms a cluster with its volumes in dir, and etcd settings as NAME=VALUE. The caller must call Close, even after an error.
func Start(ctx context.Context, dir string, size int, settings ...string) (*Cluster, error) {
	return start(ctx, dir, size, server.Config{Options: settings}, randomNetwork)
}

// StartPlaintext is like Start, but the members also serve clients without TLS, as with spec.tls.plaintext Anonymous.
func StartPlaintext(ctx context.Context, dir string, size int, settings ...string) (*Cluster, error) {
	return start(ctx, dir, size, server.Config{Options: settings, Plaintext: memberapi.PlaintextAnonymous}, randomNetwork)
}

// StartWithTinyReads is like Start, but watches fall behind at once, and catch up in tiny steps.
func StartWithTinyReads(ctx context.Context, dir string, size int, settings ...string) (*Cluster, error) {
	return start(ctx, dir, size, server.Config{Options: settings, Reads: filter.ReadsInTinySteps}, randomNetwork)
}

// StartFixed is like Start, but always uses the same addresses, so that it can start on the volumes of an earlier call.
// The volume of a single member may name an http:// peer URL, because no member dials its own.
func StartFixed(ctx context.Context, dir string, size int) (*Cluster, error) {
	return start(ctx, dir, size, server.Config{}, func() int { return 216 })
}

// StartWaiting starts the agents of a cluster that is not formed. Their volumes are empty.
func StartWaiting(ctx context.Context, dir string, size int) (*Cluster, error) {
	c, err := prepare(dir, size, server.Config{}, randomNetwork)
	for _, m := range c.Members {
		if err == nil {
			err = errors.Join(os.MkdirAll(m.config.Dir, 0o700), m.Start())
		}
		if err == nil {
			err = m.await(ctx, func() bool { return m.View().State == memberapi.StateWaiting })
		}
	}
	return c, err
}

func randomNetwork() int { return 16 + rand.N(200) }

// prepare reserves addresses, and writes the certificates.
func prepare(dir string, size int, shared server.Config, chooseNetwork func() int) (c *Cluster, err error) {
	c = &Cluster{TLSDir: dir}
	var network int
	for deadline := time.Now().Add(time.Minute); c.reservation == nil; time.Sleep(time.Millisecond) {
		network = chooseNetwork() // The tests of package member reserve their addresses in the same way.
		if c.reservation, err = net.Listen("tcp", fmt.Sprintf("127.%d.255.254:2380", network)); err != nil && time.Now().After(deadline) {
			return c, err
		}
	}
	for i := range size {
		listen, name := server.DefaultListen(), fmt.Sprint("demo-", i)
		listen.Host = fmt.Sprintf("127.%d.0.%d", network, i+1)
		config := server.Config{
			Name: etcd.MemberName(name), Namespace: "prod", Cluster: "demo", PeersService: "demo-peers", Dir: filepath.Join(dir, name), TLSDir: dir,
			Listen: listen, PeerURL: "https://" + listen.Address(listen.Peer), ClientURL: "https://" + listen.Address(listen.Client),
			Options: shared.Options, Plaintext: shared.Plaintext, Reads: shared.Reads,
			ColdStart: server.ColdStartConfig{OrdinaryWait: time.Nanosecond}, // No operator checks a cold start.
		}
		c.Members, c.Hosts, c.Endpoints = append(c.Members, &Member{config: config}), append(c.Hosts, listen.Host), append(c.Endpoints, config.ClientURL)
	}
	return c, errors.Join(c.writeEtcdSecrets(), c.RenewCertificates())
}

func start(ctx context.Context, dir string, size int, shared server.Config, chooseNetwork func() int) (*Cluster, error) {
	c, err := prepare(dir, size, shared, chooseNetwork)
	if err != nil {
		return c, err
	}
	c.Target.Endpoints = c.Endpoints
	if c.Target.TLS, err = c.ClientTLS("root"); err != nil {
		return c, err
	}
	if err := c.form(ctx); err != nil {
		return c, fmt.Errorf("form the cluster: %w", err)
	}
	c.Timeline = c.Members[0].Report().Volume.Authorization.Timeline
	c.Etcd, err = clientv3.New(clientv3.Config{
		Endpoints: c.Endpoints, TLS: c.Target.TLS, Logger: zap.NewNop(), DialOptions: []grpc.DialOption{grpc.WithNoProxy()},
	})
	return c, err
}

func (c *Cluster) form(ctx context.Context) error {
	var peers []memberapi.Peer
	_, err := os.Stat(c.Members[0].config.Dir)
	isFormed := err == nil
	for _, m := range c.Members {
		if err := errors.Join(os.MkdirAll(m.config.Dir, 0o700), m.Start()); err != nil {
			return err
		}
		peers = append(peers, memberapi.Peer{Name: m.config.Name, PeerURL: m.config.PeerURL})
	}
	if isFormed {
		return c.AwaitReady(ctx)
	}
	for _, state := range []memberapi.State{memberapi.StateWaiting, memberapi.StateRunning} {
		for i, m := range c.Members {
			agent, err := c.Connect("operator", c.Hosts[i])
			if err = errors.Join(err, m.await(ctx, func() bool { return m.View().State == state })); err != nil {
				return err
			}
			if v := m.Report().Volume; state == memberapi.StateWaiting {
				_, err = agent.Authorize(ctx, memberapi.AuthorizeRequest{VolumeID: v.ID, Token: "token", Members: peers})
			} else {
				_, err = agent.Formed(ctx, memberapi.FormedRequest{VolumeID: v.ID, ClusterID: v.Authorization.ClusterID})
			}
			if agent.Close(); err != nil {
				return err
			}
		}
	}
	return c.AwaitReady(ctx)
}

// Connect returns a client of one agent, with the certificate of one of the clients in TLSDir.
func (c *Cluster) Connect(client, host string) (*memberclient.Client, error) {
	config, err := c.TLSConfig(client)
	if err != nil {
		return nil, err
	}
	return memberclient.New(host, host, config, time.Minute), nil
}

// AwaitReady waits until all members serve clients.
func (c *Cluster) AwaitReady(ctx context.Context) (err error) {
	for _, m := range c.Members {
		err = errors.Join(err, m.await(ctx, func() bool { return m.View().NotReadyMessage() == "" }))
	}
	return err
}

// AwaitArchived waits until an archiver reports that it has stored the revision.
func (c *Cluster) AwaitArchived(ctx context.Context, revision int64) error {
	m := c.Members[0]
	if m.await(ctx, func() bool { s := m.Report().Archive; return s != nil && s.Revision >= revision && s.Reason == "" }) != nil {
		return fmt.Errorf("the archiver reports %+v, want revision %d", m.Report().Archive, revision)
	}
	return nil
}

// Close stops all members.
func (c *Cluster) Close() {
	if c.Etcd != nil {
		_ = c.Etcd.Close()
	}
	for _, m := range c.Members {
		m.Stop()
	}
	if c.reservation != nil {
		_ = c.reservation.Close()
	}
}

// Start runs a stopped member on its volume.
func (m *Member) Start() error {
	agent, err := member.New(m.config, zap.NewNop().WithOptions(startrace.Ignore()), zap.NewAtomicLevel())
	if err != nil {
		return err
	}
	ctx, cancel := context.WithCancel(context.Background())
	done := make(chan struct{})
	go func() { _ = agent.Run(ctx); close(done) }()
	m.Member, m.stop = agent, func() { cancel(); <-done; agent.Close() }
	return nil
}

// Stop ends the member as SIGTERM does, if it runs.
func (m *Member) Stop() {
	if m.stop != nil {
		m.stop()
		m.stop = nil
	}
}

func (m *Member) await(ctx context.Context, condition func() bool) error {
	for deadline := time.Now().Add(time.Minute); !condition(); time.Sleep(10 * time.Millisecond) {
		if ctx.Err() != nil || time.Now().After(deadline) {
			return fmt.Errorf("%s stays %s: %s", m.config.Name, m.View().State, m.View().NotReadyMessage())
		}
	}
	return nil
}
