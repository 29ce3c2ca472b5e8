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
	"google.golang.org/grpc"

	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/member/memberclient"
	"github.com/quorate/quorate/internal/member/server"
)

// Every member of every test has a loopback address of its own, so that all
// use the ports of a real pod and tests run beside each other.
var (
	network  = sync.OnceValues(takeNetwork)
	hostsOut atomic.Int32
)

func newHost(t *testing.T) string {
	t.Helper()
	held, err := network()
	must(t, err)
	n := int(hostsOut.Add(1))
	return fmt.Sprintf("127.%d.%d.%d", held.Addr().(*net.TCPAddr).IP.To4()[1], n/250, 1+n%250)
}

// takeNetwork holds a port in 127.N.0.0/16 for as long as this process lives, which keeps the
// tests of another one out: members share their ports, and so would never notice a neighbour.
func takeNetwork() (held net.Listener, err error) {
	for range 50 {
		if held, err = net.Listen("tcp", fmt.Sprintf("127.%d.255.254:2380", 16+rand.IntN(200))); err == nil {
			return held, nil
		}
	}
	return nil, err
}

// pod is one member as the kubelet would run it: it can be stopped and started
// again on the same volume.
type pod struct {
	t      *testing.T
	host   string
	as     authorities
	config server.Config
	log    *zap.Logger
	said   *output
	calls  *calls
	member *Member
	cancel context.CancelFunc
	ended  chan error

	startsQuickly func(*server.Server) bool // in place of the member's own judgement
}

// calls are the questions to the process of a pod that runs: on one connection, for a handshake
// each would take more than all that is asked.
type calls struct {
	mu     sync.Mutex
	as     authorities
	client *memberclient.Client
}

func (c *calls) end() {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.client != nil {
		c.client.Close()
		c.client = nil
	}
}

// output is all that the processes of a pod have logged, for whoever looks why a test failed.
type output struct {
	mu   sync.Mutex
	text bytes.Buffer
}

func (o *output) Write(line []byte) (int, error) {
	o.mu.Lock()
	defer o.mu.Unlock()
	return o.text.Write(line)
}

func (o *output) String() string {
	o.mu.Lock()
	defer o.mu.Unlock()
	return o.text.String()
}

// last returns the last lines.
func (o *output) last(n int) string {
	lines := strings.Split(strings.TrimSpace(o.String()), "\n")
	return strings.Join(lines[max(0, len(lines)-n):], "\n")
}

func newPod(t *testing.T, as authorities, name string, change ...func(*server.Config)) *pod {
	t.Helper()
	p := &pod{t: t, host: newHost(t), as: as, said: &output{}, calls: &calls{}}
	p.log = NewLogger(p.said, zap.NewAtomicLevel())
	if os.Getenv("MEMBER_TEST_LOG") != "" {
		p.log = NewLogger(os.Stderr, zap.NewAtomicLevel())
	}
	t.Cleanup(func() {
		if t.Failed() {
			t.Logf("%s at %s logged last:\n%s", name, p.host, p.said.last(15))
		}
	})
	listen := server.DefaultListen()
	listen.Host = p.host
	p.config = server.Config{
		Name: etcd.MemberName(name), Namespace: "test", Cluster: "demo", PeersService: "demo-peers",
		Dir: t.TempDir(), TLSDir: as.mount(t, p.host), PeerTLS: true, ClientTLS: true, Listen: listen,
		PeerURL: "https://" + p.host + ":2380", ClientURL: "https://" + p.host + ":2379",
	}
	for _, f := range change {
		f(&p.config)
	}
	return p
}

// start runs the member until stop or the end of the test.
func (p *pod) start() {
	p.t.Helper()
	p.calls.end()
	a, err := New(p.config, p.log, zap.NewAtomicLevel())
	must(p.t, err)
	if p.startsQuickly != nil {
		a.startsQuickly = p.startsQuickly
	}
	ctx, cancel := context.WithCancel(context.Background())
	p.member, p.cancel, p.ended = a, cancel, make(chan error, 1)
	go func() { p.ended <- a.Run(ctx) }()
	p.t.Cleanup(func() {
		if p.t.Failed() && p.member != nil {
			p.t.Logf("%s at %s reported last: %s", p.config.Name, p.host, lastReport(p.member))
		}
		_ = p.end()
	})
	waitFor(p.t, "probes of "+p.host, func() bool { status, _ := p.probe("/livez"); return status == http.StatusOK })
	waitFor(p.t, "boot of "+p.host, func() bool { return a.View().Message != readingMessage })
}

// lastReport is what a member sees, unless its database hangs.
func lastReport(a *Member) string {
	seen := make(chan string, 1)
	go func() {
		text, err := json.Marshal(a.Report())
		seen <- fmt.Sprint(string(text), err)
	}()
	select {
	case text := <-seen:
		return text
	case <-time.After(5 * time.Second):
		return fmt.Sprintf("nothing, and it is %+v", a.View())
	}
}

// stop ends the members as SIGTERM does, one after the other, and returns what Run returned.
func stop(pods ...*pod) error {
	var closing []*Member
	var err error
	for _, p := range pods {
		if p.member != nil {
			closing = append(closing, p.member)
			err = errors.Join(err, p.end())
		}
	}
	for _, a := range closing {
		a.closing.Wait() // the process would end here, and free its ports and the volume; etcd takes a second for that
		_ = a.lock.Load().Close()
	}
	return err
}

func (p *pod) stop() error { return stop(p) }

// end is a stop that leaves the ports to etcd.
func (p *pod) end() error {
	if p.member == nil {
		return nil
	}
	p.cancel()
	err := <-p.ended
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
		waitFor(p.t, "readiness of "+string(p.config.Name), p.ready)
	}
}

// restart stops the member, and has it ready again.
func (p *pod) restart() {
	p.t.Helper()
	must(p.t, p.stop())
	startReady(p)
}

// await waits until the member reports a state.
func (p *pod) await(state memberapi.State) {
	p.t.Helper()
	waitFor(p.t, fmt.Sprintf("%s to be %s", p.config.Name, state), func() bool { return p.report().State == state })
}

// startTwice is what it takes to find that data is lost.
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
	c := p.calls
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.client == nil || c.as != p.as {
		c.client, c.as = memberclient.New(p.host, p.host, p.as.operator(), 30*time.Second), p.as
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

// authorize sends the grant to bootstrap a cluster of these pods.
func (p *pod) authorize(token string, members ...*pod) error {
	return p.authorizeRestore(token, nil, members...)
}

func (p *pod) authorizeRestore(token string, restore *memberapi.Restore, members ...*pod) error {
	_, err := p.control().Authorize(p.t.Context(), memberapi.AuthorizeRequest{
		VolumeID: p.report().Volume.ID, Token: token, Members: peersOf(members), Restore: restore,
	})
	return err
}

func (p *pod) discard(token string) error {
	_, err := p.control().Discard(p.t.Context(), memberapi.DiscardRequest{VolumeID: p.report().Volume.ID, Token: token})
	return err
}

// wantUntouched checks that the member still waits on an empty volume that nobody has authorized.
func (p *pod) wantUntouched() {
	p.t.Helper()
	if r := p.report(); r.State != memberapi.StateWaiting || r.Volume.Authorization != nil || r.Volume.Contents != memberapi.ContentsEmpty {
		p.t.Fatalf("a refused authorization left its mark: %+v", r)
	}
}

func (p *pod) formed() error {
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

func (p *pod) ready() bool {
	status, _ := p.probe("/readyz")
	return status == http.StatusOK
}

func (p *pod) etcd() *clientv3.Client { return etcdClient(p.t, p) }

func etcdClient(t *testing.T, pods ...*pod) *clientv3.Client {
	t.Helper()
	var secure *tls.Config
	if pods[0].config.ClientTLS {
		secure = pods[0].as.client.client("root")
	}
	return etcdClientWith(t, secure, pods...)
}

func etcdClientWith(t *testing.T, secure *tls.Config, pods ...*pod) *clientv3.Client {
	t.Helper()
	var endpoints []string
	for _, p := range pods {
		endpoints = append(endpoints, p.config.ClientURL)
	}
	config := clientv3.Config{Endpoints: endpoints, TLS: secure, DialTimeout: 5 * time.Second, Logger: zap.NewNop()}
	config.DialOptions = []grpc.DialOption{grpc.WithNoProxy()}
	c, err := clientv3.New(config)
	must(t, err)
	t.Cleanup(func() { _ = c.Close() })
	return c
}

// waitFor polls: what is waited for happens in another process's terms. What takes a moment
// takes half a minute where thirty others want the processor.
func waitFor(t testing.TB, what string, condition func() bool) {
	t.Helper()
	deadline := time.Now().Add(time.Minute)
	for !condition() {
		if time.Now().After(deadline) {
			t.Fatalf("timed out waiting for %s", what)
		}
		time.Sleep(5 * time.Millisecond)
	}
}
