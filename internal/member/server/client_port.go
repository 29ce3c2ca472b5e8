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

// clientPort is where clients reach etcd, by gRPC and by HTTP. Etcd itself listens for
// peers only. The servers on the port are ours, on every release line: so they can end
// gracefully, which tells clients to connect anew, while others go on.
type clientPort struct {
	listener net.Listener
	failed   chan error // why the port does not serve
	reads    snapshotReads
	greeting bounds.Unauthenticated // connections whose TLS handshake is not done

	open  context.Context // done once the port closes
	close context.CancelFunc

	mu         sync.RWMutex
	serving    *clientServers          // nil until etcd is ready
	leaving    map[*clientServers]bool // those of before a drain that still answer something
	withdrawal string
}

// openClientPort opens the port. Who connects waits until etcd is ready.
func openClientPort(address string) (*clientPort, error) {
	l, err := net.Listen("tcp", address)
	if err != nil {
		return nil, fmt.Errorf("listen for clients: %w", err)
	}
	if files, err := runtime.FDLimit(); err == nil && files > ownFiles {
		l = transport.LimitListener(l, int(min(files-ownFiles, 1<<30)))
	}
	p := &clientPort{listener: l, failed: make(chan error, 1), greeting: bounds.Unauthenticated{Max: maxGreeting}, leaving: map[*clientServers]bool{}}
	p.open, p.close = context.WithCancel(context.Background())
	return p, nil
}

const (
	// ownFiles are the file descriptors that clients leave to etcd, which ends where it cannot open its log.
	ownFiles = 150
	// helloPatience is how long a client may take to show which protocol it speaks.
	helloPatience = 2 * time.Minute
	// maxGreeting is how many clients may do so at once. They have shown no certificate yet, and each takes memory.
	maxGreeting = 256
	// lateRequests is how long requests by HTTP are answered on connections of before a drain. HTTP/1.1 has no
	// word for "connect anew" but in an answer.
	lateRequests = time.Second
	// acceptPause is how long no connection is accepted after one could not be.
	acceptPause = 10 * time.Millisecond
)

// serve lets clients in once etcd is ready for them.
func (p *clientPort) serve(s *Server) {
	split, err := newSplit(s.Config().ClientTLSInfo, s.GetLogger())
	if err != nil {
		p.failed <- err
		return
	}
	select {
	case <-s.Server.ReadyNotify():
	case <-p.open.Done():
		return
	}
	first, err := s.newClientServers()
	if err != nil {
		p.failed <- err
		return
	}
	p.mu.Lock()
	p.serving = first
	p.mu.Unlock()
	if p.open.Err() != nil { // end may have come too early to see them
		first.stop()
		return
	}
	for {
		conn, err := p.listener.Accept()
		var passing interface{ Temporary() bool }
		switch {
		case err == nil:
			go p.welcome(conn, split)
		case p.open.Err() != nil:
			return
		case errors.As(err, &passing) && passing.Temporary():
			_ = pause(p.open, acceptPause)
		default:
			p.failed <- fmt.Errorf("accept clients: %w", err)
			return
		}
	}
}

// welcome hands a connection to the server that speaks its protocol.
func (p *clientPort) welcome(conn net.Conn, split split) {
	ctx, cancel := context.WithTimeout(p.greeting.Enter(p.open, conn), helloPatience)
	defer p.greeting.Leave(conn)
	defer cancel()
	inTime := context.AfterFunc(ctx, func() { _ = conn.Close() })
	client, isGRPC, err := split.hello(conn)
	if !inTime() || err != nil {
		_ = conn.Close()
		return
	}
	p.mu.RLock()
	defer p.mu.RUnlock()
	to := p.serving.toHTTP
	if isGRPC {
		to = p.serving.toGRPC
	}
	if !to.give(client) {
		_ = conn.Close()
	}
}

// Drained is the withdrawal for which clients were last sent away.
func (p *clientPort) Drained() string {
	p.mu.RLock()
	defer p.mu.RUnlock()
	return p.withdrawal
}

// Drain sends all clients away, and lets those who come serve anew. Streams are ended as by
// a broken connection, which clients resume; requests under way are answered.
func (p *clientPort) Drain(s *Server, withdrawal string) error {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.serving != nil { // otherwise etcd serves nobody yet
		next, err := s.newClientServers()
		if err != nil {
			return err
		}
		p.retire(p.serving)
		p.serving = next
	}
	p.withdrawal = withdrawal
	return nil
}

// retire lets servers answer what is under way. A snapshot may take minutes.
func (p *clientPort) retire(old *clientServers) {
	p.leaving[old] = true
	go func() {
		old.leave(lateRequests)
		p.mu.Lock()
		defer p.mu.Unlock()
		delete(p.leaving, old)
	}()
}

// end closes the port within the given time: streams first, then what is asked.
func (p *clientPort) end(grace time.Duration) {
	p.close()
	_ = p.listener.Close()
	p.mu.RLock()
	defer p.mu.RUnlock()
	serving := p.serving
	if serving == nil {
		return
	}
	left := make(chan struct{})
	go func() {
		serving.leave(0)
		close(left)
	}()
	select {
	case <-left:
	case <-time.After(grace):
		go serving.stop() // it waits for clients that connect and say nothing
	}
	for old := range p.leaving { // etcd cannot close while a snapshot is read
		go old.stop()
	}
}
