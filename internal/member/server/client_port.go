package server

import (
	"context"
	"errors"
	"fmt"
	"net"
	"sync"
	"time"

	"go.etcd.io/etcd/client/pkg/v3/transport"
	"go.etcd.io/etcd/pkg/v3/runtime"

	"github.com/quorate/quorate/internal/lib/bounds"
)

// clientPort serves etcd's clients over gRPC and HTTP; the embedded etcd listens only for peers. The agent owns these
// servers in every release line, so that it can stop them gracefully, which makes clients reconnect, while new servers
// take over the port.
type clientPort struct {
	listener      net.Listener
	failed        chan error // receives the error that stopped the port
	snapshotReads snapshotReads
	handshaking   bounds.ConnLimiter // connections whose TLS handshake is not done

	ctx    context.Context // done once the port closes
	cancel context.CancelFunc

	mu          sync.RWMutex
	current     *clientServers          // nil until etcd is ready
	draining    map[*clientServers]bool // drained servers that still have requests in progress
	lastDrainID string
}

// openClientPort starts listening. Connections wait in the backlog until etcd is ready.
func openClientPort(address string) (*clientPort, error) {
	l, err := net.Listen("tcp", address)
	if err != nil {
		return nil, fmt.Errorf("listen for clients: %w", err)
	}
	if fdLimit, err := runtime.FDLimit(); err == nil && fdLimit > reservedFDs {
		l = transport.LimitListener(l, int(min(fdLimit-reservedFDs, 1<<30)))
	}
	p := &clientPort{listener: l, failed: make(chan error, 1), handshaking: bounds.ConnLimiter{Max: maxHandshakes}, draining: map[*clientServers]bool{}}
	p.ctx, p.cancel = context.WithCancel(context.Background())
	return p, nil
}

const (
	// reservedFDs is the number of file descriptors that clients cannot use, because etcd exits if it cannot open its WAL.
	reservedFDs = 150
	// handshakeTimeout is how long a client may take to reveal its protocol.
	handshakeTimeout = 2 * time.Minute
	// maxHandshakes limits concurrent handshakes. These clients are not authenticated yet, and each uses memory.
	maxHandshakes = 256
	// httpDrainGrace is how long existing HTTP connections are still served after a drain. HTTP/1.1 can ask a client
	// to reconnect only in a response.
	httpDrainGrace = time.Second
	// acceptRetryDelay is the delay after a temporary error of Accept.
	acceptRetryDelay = 10 * time.Millisecond
)

// serve accepts clients once etcd is ready.
func (p *clientPort) serve(s *Server) {
	detector, err := s.newProtocolDetector()
	if err != nil {
		p.failed <- err
		return
	}
	select {
	case <-s.Server.ReadyNotify():
	case <-p.ctx.Done():
		return
	}
	servers, err := s.newClientServers()
	if err != nil {
		p.failed <- err
		return
	}
	p.mu.Lock()
	p.current = servers
	p.mu.Unlock()
	if p.ctx.Err() != nil { // shutdown may have run before these servers were stored
		servers.stop()
		return
	}
	for {
		conn, err := p.listener.Accept()
		var temporary interface{ Temporary() bool }
		switch {
		case err == nil:
			go p.dispatchConn(conn, detector)
		case p.ctx.Err() != nil:
			return
		case errors.As(err, &temporary) && temporary.Temporary():
			select {
			case <-time.After(acceptRetryDelay):
			case <-p.ctx.Done():
			}
		default:
			p.failed <- fmt.Errorf("accept clients: %w", err)
			return
		}
	}
}

// dispatchConn passes a connection to the server for its protocol.
func (p *clientPort) dispatchConn(conn net.Conn, detector protocolDetector) {
	ctx, cancel := context.WithTimeout(p.handshaking.Track(p.ctx, conn), handshakeTimeout)
	defer p.handshaking.Untrack(conn)
	defer cancel()
	stopTimeout := context.AfterFunc(ctx, func() { _ = conn.Close() })
	tracked := detector.conns.Wrap(conn)
	client, isGRPC, err := detector.detect(tracked)
	if !stopTimeout() || err != nil || !detector.admit(tracked) {
		_ = tracked.Close()
		return
	}
	p.mu.RLock()
	defer p.mu.RUnlock()
	listener := p.current.httpListener
	if isGRPC {
		listener = p.current.grpcListener
	} else if !tracked.HasCertificate() {
		listener = p.current.noCertListener
	}
	if !listener.deliver(client) {
		_ = tracked.Close()
	}
}

// IsDrainedSince reports whether a drain after a time has moved all clients to other members.
func (s *Server) IsDrainedSince(since time.Time) bool { return s.conns.IsDrainedSince(since) }

// LastDrainID returns the ID of the last drain, or "" if there was none.
func (p *clientPort) LastDrainID() string {
	p.mu.RLock()
	defer p.mu.RUnlock()
	return p.lastDrainID
}

// Drain makes all connected clients reconnect, and starts new servers for new connections. Streams end as if the
// connection broke, so clients resume them. Requests in progress are completed.
func (p *clientPort) Drain(s *Server, drainID string) error {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.current != nil { // otherwise etcd has no clients yet
		next, err := s.newClientServers()
		if err != nil {
			return err
		}
		s.conns.MarkDrained()
		p.drainServers(p.current)
		p.current = next
	}
	p.lastDrainID = drainID
	return nil
}

// disconnect is Drain for a member whose database may be blocked. Creating servers needs the database, so the old ones
// stop first, and connections are closed until the new ones exist.
func (p *clientPort) disconnect(s *Server) {
	p.mu.RLock()
	old := p.current
	p.mu.RUnlock()
	if old == nil {
		return
	}
	go old.gracefulStop(httpDrainGrace)
	next, err := s.newClientServers()
	if err != nil {
		p.failed <- err
		return
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.ctx.Err() != nil {
		next.stop()
		return
	}
	p.drainServers(p.current)
	p.current = next
}

// drainServers stops the old servers gracefully in the background, because a snapshot download may take minutes.
func (p *clientPort) drainServers(old *clientServers) {
	p.draining[old] = true
	go func() {
		old.gracefulStop(httpDrainGrace)
		p.mu.Lock()
		defer p.mu.Unlock()
		delete(p.draining, old)
	}()
}

// shutdown closes the port. It ends streams immediately and gives requests in progress the grace period.
func (p *clientPort) shutdown(grace time.Duration) {
	p.cancel()
	_ = p.listener.Close()
	p.mu.RLock()
	defer p.mu.RUnlock()
	servers := p.current
	if servers == nil {
		return
	}
	stopped := make(chan struct{})
	go func() {
		servers.gracefulStop(0)
		close(stopped)
	}()
	select {
	case <-stopped:
	case <-time.After(grace):
		go servers.stop() // in the background, because stop waits for clients that connect and send nothing
	}
	for old := range p.draining { // etcd cannot close while a snapshot is read
		go old.stop()
	}
}
