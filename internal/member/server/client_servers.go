package server

import (
	"context"
	"fmt"
	"io"
	"log"
	"math"
	"net"
	"net/http"
	"sync"
	"time"

	"go.etcd.io/etcd/server/v3/etcdserver/api/v3client"
	"go.etcd.io/etcd/server/v3/etcdserver/api/v3election"
	"go.etcd.io/etcd/server/v3/etcdserver/api/v3election/v3electionpb"
	"go.etcd.io/etcd/server/v3/etcdserver/api/v3lock"
	"go.etcd.io/etcd/server/v3/etcdserver/api/v3lock/v3lockpb"
	"go.etcd.io/etcd/server/v3/etcdserver/api/v3rpc"
	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/keepalive"
)

// clientServers serve the clients that have come since the last drain. What comes by HTTP is
// answered through a gRPC server of its own, which only this process can reach.
type clientServers struct {
	grpc, behindHTTP             *grpc.Server
	http                         *http.Server
	gateway                      *grpc.ClientConn // from the one to the other
	toGRPC, toHTTP, toBehindHTTP *handover
	endStreams                   context.CancelFunc
}

// headerPatience is how long a client may take to send a request's header, as in etcd.
const headerPatience = 5 * time.Minute

// prefacePatience is how long gRPC waits for the first words of HTTP/2, also before it sends clients away: one that says
// nothing would hold up all others.
const prefacePatience = 2 * time.Second

func (s *Server) newClientServers() (*clientServers, error) {
	streams, end := context.WithCancel(context.Background())
	c := &clientServers{
		grpc: s.grpcServer(streams), behindHTTP: s.grpcServer(streams), endStreams: end,
		toGRPC: newHandover(), toHTTP: newHandover(), toBehindHTTP: newHandover(),
	}
	var err error
	c.gateway, err = grpc.NewClient("passthrough:///etcd", grpc.WithTransportCredentials(insecure.NewCredentials()),
		grpc.WithContextDialer(c.toBehindHTTP.dial), grpc.WithDefaultCallOptions(grpc.MaxCallRecvMsgSize(math.MaxInt32)))
	if err != nil {
		end()
		return nil, fmt.Errorf("connect HTTP to gRPC: %w", err)
	}
	handler, err := s.overHTTP(streams, c.behindHTTP, c.gateway)
	if err != nil {
		end()
		_ = c.gateway.Close()
		return nil, err
	}
	c.http = &http.Server{
		Handler: handler, ReadHeaderTimeout: headerPatience, ErrorLog: log.New(io.Discard, "", 0),
		HTTP2: &http.HTTP2Config{MaxConcurrentStreams: int(min(s.Server.Cfg.MaxConcurrentStreams, math.MaxInt32))},
	}
	// They end when they are told to, and for no other reason: a handover never fails.
	go func() { _ = c.grpc.Serve(c.toGRPC) }()
	go func() { _ = c.behindHTTP.Serve(c.toBehindHTTP) }()
	go func() { _ = c.http.Serve(c.toHTTP) }()
	return c, nil
}

// grpcServer is a gRPC server like the one that etcd makes in embed.
func (s *Server) grpcServer(streams context.Context) *grpc.Server {
	c := s.Config()
	options := []grpc.ServerOption{
		grpc.Creds(greeted{}), grpc.ConnectionTimeout(prefacePatience),
		grpc.ChainUnaryInterceptor(s.interceptRequest),
		endStreams(streams), grpc.ChainStreamInterceptor(s.refuseLateStream), s.Clients.reads.counts(),
	}
	if c.GRPCKeepAliveMinTime > 0 {
		options = append(options, grpc.KeepaliveEnforcementPolicy(keepalive.EnforcementPolicy{MinTime: c.GRPCKeepAliveMinTime}))
	}
	if c.GRPCKeepAliveInterval > 0 && c.GRPCKeepAliveTimeout > 0 {
		options = append(options, grpc.KeepaliveParams(keepalive.ServerParameters{Time: c.GRPCKeepAliveInterval, Timeout: c.GRPCKeepAliveTimeout}))
	}
	server := v3rpc.Server(s.Server, nil, nil, options...)
	local := v3client.New(s.Server)
	v3electionpb.RegisterElectionServer(server, v3election.NewElectionServer(local))
	v3lockpb.RegisterLockServer(server, v3lock.NewLockServer(local))
	return server
}

// leave ends streams, answers what else is under way, and tells clients to connect anew.
// By HTTP it answers late requests too.
func (c *clientServers) leave(late time.Duration) {
	c.endStreams()
	var both sync.WaitGroup
	both.Go(c.grpc.GracefulStop)
	both.Go(func() {
		<-time.After(late)
		_ = c.http.Shutdown(context.Background())
		_ = c.gateway.Close()
		c.behindHTTP.Stop() // gRPC cannot end gracefully what an HTTP server has given it
	})
	both.Wait()
}

// stop ends all at once.
func (c *clientServers) stop() {
	_ = c.http.Close()
	_ = c.gateway.Close()
	c.behindHTTP.Stop()
	c.grpc.Stop()
}

// handover is the listener of a server whose connections another one has accepted.
type handover struct {
	conns  chan net.Conn
	closed context.Context
	close  context.CancelFunc
}

func newHandover() *handover {
	h := &handover{conns: make(chan net.Conn)}
	h.closed, h.close = context.WithCancel(context.Background())
	return h
}

// give reports whether the server has taken the connection.
func (h *handover) give(conn net.Conn) bool {
	select {
	case h.conns <- conn:
		return true
	case <-h.closed.Done():
		return false
	}
}

// dial connects this very process.
func (h *handover) dial(context.Context, string) (net.Conn, error) {
	here, there := net.Pipe()
	if !h.give(there) {
		return nil, net.ErrClosed
	}
	return here, nil
}

func (h *handover) Accept() (net.Conn, error) {
	select {
	case conn := <-h.conns:
		return conn, nil
	case <-h.closed.Done():
		return nil, net.ErrClosed
	}
}

func (h *handover) Close() error {
	h.close()
	return nil
}

func (h *handover) Addr() net.Addr { return &net.TCPAddr{} }
