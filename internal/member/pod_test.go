package member

import (
	"bytes"
	"context"
	"crypto/tls"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"net"
	"net/http"
	"os"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"
	"go.uber.org/zap/zapcore"
	"google.golang.org/grpc"

	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/member/memberclient"
	"github.com/quorate/quorate/internal/member/server"
	"github.com/quorate/quorate/test/startrace"
)

// Every member of every test has its own loopback address, so that all use the ports of a real pod and tests can run
// in parallel.
var (
	reservedNetwork = sync.OnceValues(reserveNetwork)
	allocatedHosts  atomic.Int32
)

func newHost(t *testing.T) string {
	t.Helper()
	reservation, err := reservedNetwork()
	must(t, err)
	n := int(allocatedHosts.Add(1))
	return fmt.Sprintf("127.%d.%d.%d", reservation.Addr().(*net.TCPAddr).IP.To4()[1], n/250, 1+n%250)
}

// reserveNetwork reserves 127.N.0.0/16 for this process by holding a port in it. Without the reservation, members of
// another test process could share the same ports unnoticed.
func reserveNetwork() (reservation net.Listener, err error) {
	for range 50 {
		if reservation, err = net.Listen("tcp", fmt.Sprintf("127.%d.255.254:2380", 16+rand.IntN(200))); err == nil {
			return reservation, nil
		}
	}
	return nil, err
}

// pod is one member as the kubelet would run it: it can be stopped and started
// again on the same volume.
type pod struct {
	t         *testing.T
	host      string
	cas       clusterCAs
	config    server.Config
	log       *zap.Logger
	logs      *logBuffer
	agentConn *cachedClient
	member    *Member
	cancel    context.CancelFunc
	runResult chan error
	env       []string // additional environment of a spawned member
	plaintext bool     // the clients of the test connect without TLS

	isRestartFaster func(*server.Server) bool // overrides Member.isRestartFaster if set
}

// cachedClient reuses one connection to a pod's agent, because a handshake for each request would take longer than the
// requests.
type cachedClient struct {
	mu     sync.Mutex
	cas    clusterCAs
	client *memberclient.Client
}

func (c *cachedClient) close() {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.client != nil {
		c.client.Close()
		c.client = nil
	}
}

// logBuffer collects the logs of a pod's processes, to help diagnose a failed test.
type logBuffer struct {
	mu   sync.Mutex
	text bytes.Buffer
}

func (b *logBuffer) Write(line []byte) (int, error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.text.Write(line)
}

func (b *logBuffer) String() string {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.text.String()
}

// tail returns the last n lines.
func (b *logBuffer) tail(n int) string {
	lines := strings.Split(strings.TrimSpace(b.String()), "\n")
	return strings.Join(lines[max(0, len(lines)-n):], "\n")
}

func newPod(t *testing.T, cas clusterCAs, name string, change ...func(*server.Config)) *pod {
	t.Helper()
	p := &pod{t: t, host: newHost(t), cas: cas, logs: &logBuffer{}, agentConn: &cachedClient{}}
	p.log = NewLogger(p.logs, zap.NewAtomicLevel())
	if os.Getenv("MEMBER_TEST_LOG") != "" {
		p.log = NewLogger(os.Stderr, zap.NewAtomicLevel())
	}
	p.log = p.log.WithOptions(startrace.Ignore(), zap.Hooks(func(entry zapcore.Entry) error {
		if entry.Level >= zap.PanicLevel { // A panic of etcd ends the process, and its stack names no test.
			fmt.Fprintf(os.Stderr, "%s: %s at %s logged last:\n%s\n", t.Name(), name, p.host, p.logs.tail(100))
		}
		return nil
	}))
	t.Cleanup(func() {
		if t.Failed() {
			t.Logf("%s at %s logged last:\n%s", name, p.host, p.logs.tail(15))
		}
	})
	listen := server.DefaultListen()
	listen.Host = p.host
	p.config = server.Config{
		Name: etcd.MemberName(name), Namespace: "test", Cluster: "demo", PeersService: "demo-peers",
		Dir: t.TempDir(), TLSDir: cas.writeSecret(t, p.host), Listen: listen,
		PeerURL: "https://" + p.host + ":2380", ClientURL: "https://" + p.host + ":2379",
		ColdStart: server.ColdStartConfig{OrdinaryWait: time.Nanosecond}, // No operator checks a cold start.
	}
	for _, f := range change {
		f(&p.config)
	}
	return p
}

// start runs the member until stop or the end of the test.
func (p *pod) start() {
	p.t.Helper()
	p.agentConn.close()
	agent, err := New(p.config, p.log, zap.NewAtomicLevel())
	must(p.t, err)
	if p.isRestartFaster != nil {
		agent.isRestartFaster = p.isRestartFaster
	}
	ctx, cancel := context.WithCancel(context.Background())
	p.member, p.cancel, p.runResult = agent, cancel, make(chan error, 1)
	go func() { p.runResult <- agent.Run(ctx) }()
	p.t.Cleanup(func() {
		if p.t.Failed() && p.member != nil {
			p.t.Logf("%s at %s reported last: %s", p.config.Name, p.host, lastReport(p.member))
		}
		_ = p.stopAgent()
	})
	waitFor(p.t, "probes of "+p.host, func() bool { status, _ := p.probe("/livez"); return status == http.StatusOK })
	waitFor(p.t, "boot of "+p.host, func() bool { return agent.View().Message != readingMessage })
}

// lastReport returns the member's report as JSON, or its view if the database hangs.
func lastReport(agent *Member) string {
	result := make(chan string, 1)
	go func() {
		text, err := json.Marshal(agent.Report())
		result <- fmt.Sprint(string(text), err)
	}()
	select {
	case text := <-result:
		return text
	case <-time.After(5 * time.Second):
		return fmt.Sprintf("nothing, and it is %+v", agent.View())
	}
}

// stopPods stops the members one after the other as SIGTERM does, and returns the errors of Run.
func stopPods(pods ...*pod) error {
	var closing []*Member
	var err error
	for _, p := range pods {
		if p.member != nil {
			closing = append(closing, p.member)
			err = errors.Join(err, p.stopAgent())
		}
	}
	for _, agent := range closing {
		agent.Close()
	}
	return err
}

func (p *pod) stop() error { return stopPods(p) }

// stopAgent stops the member without waiting for etcd to release its ports.
func (p *pod) stopAgent() error {
	if p.member == nil {
		return nil
	}
	p.cancel()
	err := <-p.runResult
	p.member = nil
	return err
}

// startReady starts the members, and waits until all are ready.
func startReady(pods ...*pod) {
	pods[0].t.Helper()
	for _, p := range pods {
		p.start()
	}
	awaitReady(pods...)
}

func awaitReady(pods ...*pod) {
	for _, p := range pods {
		p.t.Helper()
		waitFor(p.t, "readiness of "+string(p.config.Name), p.isReady)
	}
}

// restart stops and starts the member, and waits until it is ready.
func (p *pod) restart() {
	p.t.Helper()
	must(p.t, p.stop())
	startReady(p)
}

// awaitState waits until the member reports the state.
func (p *pod) awaitState(state memberapi.State) {
	p.t.Helper()
	waitFor(p.t, fmt.Sprintf("%s to be %s", p.config.Name, state), func() bool { return p.report().State == state })
}

// startTwice starts the member twice, which confirms a data loss. The first start must only suspect it.
func (p *pod) startTwice() {
	p.t.Helper()
	p.start()
	if r := p.report(); r.State != memberapi.StateRefused || r.Reason != memberapi.ReasonSuspectedDataLoss || r.Confirmed {
		p.t.Errorf("the first start says %+v", r)
	}
	must(p.t, p.stop())
	p.start()
}

func (p *pod) peer() memberapi.Peer {
	return memberapi.Peer{Name: p.config.Name, PeerURL: p.config.PeerURL}
}

func (p *pod) control() *memberclient.Client {
	c := p.agentConn
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.client == nil || c.cas != p.cas {
		c.client, c.cas = memberclient.New(p.host, p.host, p.cas.operatorTLS(), 30*time.Second), p.cas
		p.t.Cleanup(c.client.Close)
	}
	return c.client
}

func (p *pod) report() memberapi.Report {
	p.t.Helper()
	r, err := p.control().Report(p.t.Context())
	must(p.t, err)
	return r
}

// authorize authorizes p to bootstrap a cluster of the given members.
func (p *pod) authorize(token string, members ...*pod) error {
	return p.authorizeRestore(token, restoreOptions{}, members...)
}

func (p *pod) authorizeRestore(token string, options restoreOptions, members ...*pod) error {
	_, err := p.control().Authorize(p.t.Context(), memberapi.AuthorizeRequest{
		VolumeID: p.report().Volume.ID, Token: token, Members: peersOf(members), Restore: options.Restore, Origin: options.Origin,
	})
	return err
}

func (p *pod) discard(token string) error {
	_, err := p.control().Discard(p.t.Context(), memberapi.DiscardRequest{VolumeID: p.report().Volume.ID, Token: token})
	return err
}

// requireUntouched checks that the member still waits with an empty, unauthorized volume.
func (p *pod) requireUntouched() {
	p.t.Helper()
	if r := p.report(); r.State != memberapi.StateWaiting || r.Volume.Authorization != nil || r.Volume.Contents != memberapi.ContentsEmpty {
		p.t.Fatalf("a refused authorization changed the volume: %+v", r)
	}
}

func (p *pod) markFormed() error {
	v := p.report().Volume
	_, err := p.control().Formed(p.t.Context(), memberapi.FormedRequest{VolumeID: v.ID, ClusterID: v.Authorization.ClusterID})
	return err
}

func (p *pod) probe(path string) (int, string) {
	client := http.Client{Timeout: 10 * time.Second}
	defer client.CloseIdleConnections()
	resp, err := client.Get("http://" + p.host + ":2381" + path)
	if err != nil {
		return 0, err.Error()
	}
	defer func() { _ = resp.Body.Close() }()
	body, _ := io.ReadAll(resp.Body)
	return resp.StatusCode, string(body)
}

func (p *pod) isReady() bool {
	status, _ := p.probe("/readyz")
	return status == http.StatusOK
}

func (p *pod) etcd() *clientv3.Client { return etcdClient(p.t, p) }

func etcdClient(t *testing.T, pods ...*pod) *clientv3.Client {
	t.Helper()
	var tlsConfig *tls.Config
	if !pods[0].plaintext {
		tlsConfig = pods[0].cas.client.clientTLS("root")
	}
	return etcdClientWithTLS(t, tlsConfig, pods...)
}

func (p *pod) clientURL() string {
	if p.plaintext {
		return "http://" + p.host + ":2379"
	}
	return p.config.ClientURL
}

// etcdClientWithTLS connects without TLS if tlsConfig is nil.
func etcdClientWithTLS(t *testing.T, tlsConfig *tls.Config, pods ...*pod) *clientv3.Client {
	t.Helper()
	return newEtcdClient(t, clientv3.Config{TLS: tlsConfig}, pods...)
}

func newEtcdClient(t *testing.T, config clientv3.Config, pods ...*pod) *clientv3.Client {
	t.Helper()
	for _, p := range pods {
		config.Endpoints = append(config.Endpoints, p.host+":2379")
	}
	config.DialTimeout, config.Logger, config.DialOptions = time.Minute, zap.NewNop(), append(config.DialOptions, grpc.WithNoProxy())
	c, err := clientv3.New(config)
	must(t, err)
	t.Cleanup(func() { _ = c.Close() })
	return c
}

// waitFor polls until the condition is true. The timeout is generous, because a short step can take half a minute when
// 30 processes compete for the CPU.
func waitFor(t testing.TB, description string, condition func() bool) {
	t.Helper()
	deadline := time.Now().Add(time.Minute)
	for !condition() {
		if time.Now().After(deadline) {
			t.Fatalf("timed out waiting for %s", description)
		}
		time.Sleep(5 * time.Millisecond)
	}
}
