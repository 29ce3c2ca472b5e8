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

// countingListener counts the accepted connections that are still open.
type countingListener struct {
	net.Listener
	openConns atomic.Int32
}

type countedConn struct {
	net.Conn
	onClose func()
}

func (l *countingListener) Accept() (net.Conn, error) {
	c, err := l.Listener.Accept()
	if err != nil {
		return nil, err
	}
	l.openConns.Add(1)
	return &countedConn{c, sync.OnceFunc(func() { l.openConns.Add(-1) })}, nil
}

func (c *countedConn) Close() error {
	c.onClose()
	return c.Conn.Close()
}

// TestDisconnectClosesConnections verifies that Disconnect closes all connections to a cluster, even if its members try to
// keep them open.
func TestDisconnectClosesConnections(t *testing.T) {
	certServer := httptest.NewTLSServer(nil)
	certServer.Close()
	rootCAs := x509.NewCertPool()
	rootCAs.AddCert(certServer.Certificate())
	clientTLS := &tls.Config{RootCAs: rootCAs}
	const address = "127.19.1.1"
	serve := func(port int, handler http.Handler) *countingListener {
		l, err := net.Listen("tcp", net.JoinHostPort(address, strconv.Itoa(port)))
		must(t, err)
		t.Cleanup(func() { _ = l.Close() })
		listener := &countingListener{Listener: l}
		go hostile.Serve(listener, &tls.Config{Certificates: certServer.TLS.Certificates}, handler)
		return listener
	}
	agent, member := serve(memberapi.Port, hostile.Agent{Member: "demo-0"}), serve(2379, hostile.Etcd{})

	name := types.NamespacedName{Namespace: "tenant", Name: "demo"}
	o := &Observer{Agents: memberclient.NewPool(), Etcd: etcdclient.NewPool(), Secrets: NewSecretCache(largeSecretReader{}, time.Hour)}
	if _, err := o.Agents.Report(t.Context(), memberclient.Agent{
		Cluster: name.String(), Address: address, ServerName: "example.com", TLS: clientTLS,
	}); err != nil {
		t.Fatal(err)
	}
	c, err := o.Etcd.Get(name.String(), etcdclient.Target{Endpoints: []string{"https://" + address + ":2379"}, TLS: clientTLS, ServerName: "example.com"}, "1")
	must(t, err)
	if _, err := c.MemberList(t.Context()); err != nil {
		t.Fatal(err)
	}
	if agent.openConns.Load() != 1 || member.openConns.Load() != 1 {
		t.Fatalf("%d connections to the agent and %d to etcd", agent.openConns.Load(), member.openConns.Load())
	}
	o.Disconnect(name)
	for deadline := time.Now().Add(5 * time.Second); agent.openConns.Load()+member.openConns.Load() > 0; <-time.After(10 * time.Millisecond) {
		if time.Now().After(deadline) {
			t.Fatalf("%d connections to the agent and %d to etcd are still open", agent.openConns.Load(), member.openConns.Load())
		}
	}
}
