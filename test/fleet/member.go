package fleet

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"io"
	"log"
	"net"
	"net/http"
	"strconv"
	"time"
	"uuid"

	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/lib/pki"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/test/hostile"
)

const etcdPort = 2379

// member is the simulation of one ordinal. Except for the HTTP handlers, its methods need the cluster's lock.
type member struct {
	cluster       *Cluster
	name          etcd.MemberName
	address, node string
	behavior      Behavior
	volume        memberapi.Volume
	attacks       int
	process
}

// process is the state that a restart of the member loses.
type process struct {
	server           *http.Server // nil while the member is stopped
	listeners        []net.Listener
	trust            *memberapi.Trust
	version, drainID string
	round            int64
	hashes           []memberapi.KeysHash
	hashedAt         time.Time
}

func newVolume() memberapi.Volume {
	return memberapi.Volume{ID: uuid.New().String(), Contents: memberapi.ContentsEmpty}
}

// id returns the member ID on the volume, or zero.
func (m *member) id() etcd.MemberID {
	if m.volume.Authorization == nil {
		return 0
	}
	return m.volume.Authorization.MemberID
}

// findInMemberList returns the member's entry, if it has joined and was not removed.
func (m *member) findInMemberList() (etcd.Member, bool) {
	if m.id() == 0 {
		return etcd.Member{}, false
	}
	return m.cluster.raft.Members().ByID(m.id())
}

func (m *member) runsEtcd() bool {
	_, listed := m.findInMemberList()
	return listed && m.server != nil && m.behavior != Hanging && m.behavior != Corrupt
}

func (m *member) isReady() bool {
	entry, _ := m.findInMemberList()
	return m.runsEtcd() && !entry.IsLearner && m.volume.Authorization.Formed && m.cluster.leader() != 0
}

type memberKey struct{}

// startProcess serves both ports with the certificates of the member Secret.
func (m *member) startProcess(version string, secret pki.Content) error {
	cas := memberapi.TrustDigest(secret["peer-ca.crt"], secret["client-ca.crt"])
	server := &http.Server{
		Handler: m, ErrorLog: log.New(io.Discard, "", 0), ConnState: m.cluster.countConnection,
		BaseContext: func(net.Listener) context.Context { return context.WithValue(context.Background(), memberKey{}, m) },
	}
	m.process = process{server: server, version: version, hashedAt: time.Now(), trust: &memberapi.Trust{
		OnDisk: cas, Loaded: cas, Control: memberapi.TrustDigest(secret["control-ca.crt"]),
		Leaves: memberapi.TrustDigest(secret["peer.crt"], secret["server.crt"], secret["control.crt"]),
	}}
	for _, port := range []struct {
		number             int
		leaf, ca, protocol string
	}{{memberapi.Port, "control", "control-ca.crt", "http/1.1"}, {etcdPort, "server", "client-ca.crt", "h2"}} {
		pair, err := tls.X509KeyPair(secret[port.leaf+".crt"], secret[port.leaf+".key"])
		if err != nil {
			m.stopProcess()
			return fmt.Errorf("load the %s certificate: %w", port.leaf, err)
		}
		clientCAs := x509.NewCertPool()
		clientCAs.AppendCertsFromPEM(secret[port.ca])
		listener, err := tls.Listen("tcp", net.JoinHostPort(m.address, strconv.Itoa(port.number)), &tls.Config{
			Certificates: []tls.Certificate{pair}, ClientCAs: clientCAs, ClientAuth: tls.RequireAndVerifyClientCert, NextProtos: []string{port.protocol},
			SessionTicketsDisabled: true,
		})
		if err != nil {
			m.stopProcess()
			return err
		}
		m.listeners = append(m.listeners, listener)
		go func() { _ = server.Serve(listener) }()
	}
	m.cluster.updateRaft()
	return nil
}

func (m *member) stopProcess() {
	if m.server == nil {
		return
	}
	_ = m.server.Close()
	for _, listener := range m.listeners { // Serve may not have taken them yet.
		_ = listener.Close()
	}
	m.process = process{}
	m.cluster.updateRaft()
}

func (c *Cluster) countConnection(_ net.Conn, state http.ConnState) {
	switch state {
	case http.StateNew:
		c.connections.Add(1)
	case http.StateClosed:
		c.connections.Add(-1)
	}
}

// ServeHTTP serves both ports. Only etcd's port offers HTTP/2.
func (m *member) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	c, isAgent := m.cluster, r.ProtoMajor == 1
	var attack hostile.Attack
	c.mu.Lock()
	if isAgent {
		c.stats.LastRequest = time.Now()
		setIfZero(&c.stats.FirstRequest)
	}
	switch {
	case m.behavior == Lying:
		m.attacks++
		attack = hostile.Attacks[m.attacks%len(hostile.Attacks)]
	case m.behavior == Hanging, !isAgent && !m.runsEtcd():
		attack = hostile.NoResponse
	}
	delay := c.agentDelay
	c.mu.Unlock()
	switch {
	case attack != "" && isAgent:
		hostile.Agent{Attack: attack, Member: m.name, RedirectURL: "https://" + m.address}.ServeHTTP(w, r)
	case attack != "":
		hostile.Etcd{Attack: attack, RedirectAddress: m.address}.ServeHTTP(w, r)
	case !isAgent:
		etcdHandler().ServeHTTP(w, r)
	case sleep(r.Context(), delay):
		m.serveAgent(w, r)
	}
}

// sleep waits for the duration, and reports whether ctx is still active.
func sleep(ctx context.Context, duration time.Duration) bool {
	select {
	case <-ctx.Done():
		return false
	case <-time.After(duration):
		return true
	}
}
