package observe

import (
	"crypto/tls"
	"crypto/x509"
	"net"
	"net/http"
	"net/http/httptest"
	"strconv"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/types"

	"github.com/quorate/quorate/internal/lib/etcdclient"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/member/memberclient"
	"github.com/quorate/quorate/test/hostile"
)

// open counts the connections that a listener has taken and that are not closed yet.
type open struct {
	net.Listener
	n atomic.Int32
}

type counted struct {
	net.Conn
	closed func()
}

func (o *open) Accept() (net.Conn, error) {
	c, err := o.Listener.Accept()
	if err != nil {
		return nil, err
	}
	o.n.Add(1)
	return &counted{c, sync.OnceFunc(func() { o.n.Add(-1) })}, nil
}

func (c *counted) Close() error {
	c.closed()
	return c.Conn.Close()
}

// Once a cluster is gone no connection to its members is held, whatever they do to
// keep them.
func TestForgetClosesConnections(t *testing.T) {
	certificate := httptest.NewTLSServer(nil)
	certificate.Close()
	trusted := x509.NewCertPool()
	trusted.AddCert(certificate.Certificate())
	client := &tls.Config{RootCAs: trusted}
	const address = "127.19.1.1"
	serve := func(port int, with http.Handler) *open {
		l, err := net.Listen("tcp", net.JoinHostPort(address, strconv.Itoa(port)))
		must(t, err)
		t.Cleanup(func() { _ = l.Close() })
		counting := &open{Listener: l}
		go hostile.Serve(counting, &tls.Config{Certificates: certificate.TLS.Certificates}, with)
		return counting
	}
	agent, member := serve(memberapi.Port, hostile.Agent{Member: "demo-0"}), serve(2379, hostile.Etcd{})

	name := types.NamespacedName{Namespace: "tenant", Name: "demo"}
	o := &Observer{Agents: memberclient.NewPool(), Etcd: etcdclient.NewPool(), Secrets: NewSecrets(filled{}, time.Hour)}
	if _, err := o.Agents.Report(t.Context(), memberclient.Agent{Cluster: name.String(), Address: address, ServerName: "example.com", TLS: client}); err != nil {
		t.Fatal(err)
	}
	c, err := o.Etcd.Get(name.String(), etcdclient.Target{Endpoints: []string{"https://" + address + ":2379"}, TLS: client, ServerName: "example.com"}, "1")
	must(t, err)
	if _, err := c.MemberList(t.Context()); err != nil {
		t.Fatal(err)
	}
	if agent.n.Load() != 1 || member.n.Load() != 1 {
		t.Fatalf("%d connections to the agent and %d to etcd", agent.n.Load(), member.n.Load())
	}
	o.Forget(name)
	for deadline := time.Now().Add(5 * time.Second); agent.n.Load()+member.n.Load() > 0; <-time.After(10 * time.Millisecond) {
		if time.Now().After(deadline) {
			t.Fatalf("%d connections to the agent and %d to etcd are still open", agent.n.Load(), member.n.Load())
		}
	}
}
