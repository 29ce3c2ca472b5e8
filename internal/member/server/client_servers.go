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

	"go.etcd.io/etcd/server/v3/etcdserver/api/v3rpc"
	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/keepalive"

	"github.com/quorate/quorate/internal/lib/bounds"
	"github.com/quorate/quorate/internal/lib/history"
	"github.com/quorate/quorate/internal/lib/load"
	"github.com/quorate/quorate/internal/member/clientconn"
	"github.com/quorate/quorate/internal/member/filter"
	"github.com/quorate/quorate/internal/member/filter/membudget"
)

// clientServers serves the clients that have connected since the last drain. HTTP requests are forwarded to a separate
// gRPC server that only this process can reach.
type clientServers struct {
	grpc, gatewayBackend                        *grpc.Server
	http                                        *http.Server
	gateway                                     *grpc.ClientConn // connects http to gatewayBackend
	grpcListener, httpListener, backendListener *chanListener
	endStreams                                  context.CancelFunc

	noCert         *http.Server // is like http, for clients without a certificate
	noCertListener *chanListener
}

// readHeaderTimeout is how long a client may take to send a request header. etcd uses the same value.
const readHeaderTimeout = 5 * time.Minute

// prefaceTimeout is how long gRPC waits for the HTTP/2 preface. A graceful stop waits for it too, so one silent client
// would otherwise delay the drain of all clients.
const prefaceTimeout = 2 * time.Second

// streamWorkers is the number of goroutines that gRPC reuses, which spares each request the growth of a new stack. A watch
// stream occupies one for as long as it is open. If none is idle, gRPC starts a goroutine, as it does in plain etcd.
const streamWorkers = 256

func (s *Server) newClientServers() (*clientServers, error) {
	streamCtx, cancel := context.WithCancel(context.Background())
	c := &clientServers{
		grpc: s.newGRPCServer(streamCtx, streamWorkers), gatewayBackend: s.newGRPCServer(streamCtx, 0), endStreams: cancel,
		grpcListener: newChanListener(), httpListener: newChanListener(), backendListener: newChanListener(),
	}
	var err error
	c.gateway, err = grpc.NewClient("passthrough:///etcd", grpc.WithTransportCredentials(insecure.NewCredentials()),
		grpc.WithContextDialer(c.backendListener.dial), grpc.WithDefaultCallOptions(grpc.MaxCallRecvMsgSize(math.MaxInt32)),
		grpc.WithStaticStreamWindowSize(membudget.StreamWindow), grpc.WithStaticConnWindowSize(membudget.ConnWindow))
	if err != nil {
		cancel()
		return nil, fmt.Errorf("connect HTTP to gRPC: %w", err)
	}
	handler, err := s.newHTTPHandler(streamCtx, c.gatewayBackend, c.gateway)
	if err != nil {
		cancel()
		_ = c.gateway.Close()
		return nil, err
	}
	c.http = &http.Server{
		Handler: handler, ReadHeaderTimeout: readHeaderTimeout, MaxHeaderBytes: filter.MaxHeaderBytes, ErrorLog: log.New(io.Discard, "", 0),
		ConnContext: clientconn.NewContext,
		HTTP2: &http.HTTP2Config{
			MaxConcurrentStreams: int(min(s.Server.Cfg.MaxConcurrentStreams, math.MaxInt32)), MaxReadFrameSize: 16 << 10,
			MaxReceiveBufferPerStream: membudget.StreamWindow,
		},
	}
	c.noCert, c.noCertListener = s.newNoCertServer(c.http), newChanListener()
	// Serve returns only when the server is stopped, because a chanListener never fails.
	go func() { _ = c.grpc.Serve(c.grpcListener) }()
	go func() { _ = c.gatewayBackend.Serve(c.backendListener) }()
	go func() { _ = c.http.Serve(c.httpListener) }()
	go func() { _ = c.noCert.Serve(c.noCertListener) }()
	return c, nil
}

// newNoCertServer returns base with small buffers.
func (s *Server) newNoCertServer(base *http.Server) *http.Server {
	return &http.Server{
		Handler: base.Handler, ConnContext: base.ConnContext,
		ReadHeaderTimeout: base.ReadHeaderTimeout, ErrorLog: base.ErrorLog, MaxHeaderBytes: bounds.MaxHeaderBytes, DisableGeneralOptionsHandler: true,
		HTTP2: &http.HTTP2Config{
			MaxConcurrentStreams: base.HTTP2.MaxConcurrentStreams, MaxReadFrameSize: base.HTTP2.MaxReadFrameSize,
			MaxReceiveBufferPerStream: membudget.StreamWindow, MaxReceiveBufferPerConnection: 256 << 10,
			SendPingTimeout: s.Config().GRPCKeepAliveInterval, PingTimeout: s.Config().GRPCKeepAliveTimeout,
		},
	}
}

// newGRPCServer returns a gRPC server like the one that package embed creates.
func (s *Server) newGRPCServer(streamCtx context.Context, workers uint32) *grpc.Server {
	c := s.Config()
	options := []grpc.ServerOption{
		grpc.Creds(establishedTLS{}), grpc.ConnectionTimeout(prefaceTimeout), grpc.NumStreamWorkers(workers),
		grpc.ChainUnaryInterceptor(s.refuseLateLogins(streamCtx), s.interceptRequest),
		endStreams(streamCtx), grpc.ChainStreamInterceptor(s.filter.ServeStream), s.Clients.snapshotReads.interceptor(s.sendSnapshot),
	}
	if c.GRPCKeepAliveMinTime > 0 {
		options = append(options, grpc.KeepaliveEnforcementPolicy(keepalive.EnforcementPolicy{MinTime: c.GRPCKeepAliveMinTime}))
	}
	if c.GRPCKeepAliveInterval > 0 && c.GRPCKeepAliveTimeout > 0 {
		options = append(options, grpc.KeepaliveParams(keepalive.ServerParameters{Time: c.GRPCKeepAliveInterval, Timeout: c.GRPCKeepAliveTimeout}))
	}
	server := v3rpc.Server(s.Server, nil, nil, append(options, s.filter.ServerOptions()...)...)
	s.filter.RegisterLockServices(server)
	history.Register(server, s.Scanner.ListChanges)
	history.RegisterWriters(server, s.filter.ListWriters)
	load.Register(server, s.filter.ReadLoad)
	return server
}

// gracefulStop ends streams, completes the other requests in progress, and asks clients to reconnect. It accepts new
// HTTP requests for another httpGrace.
func (c *clientServers) gracefulStop(httpGrace time.Duration) {
	c.endStreams()
	var wg sync.WaitGroup
	wg.Go(c.grpc.GracefulStop)
	wg.Go(func() {
		<-time.After(httpGrace)
		var shutdowns sync.WaitGroup
		shutdowns.Go(func() { _ = c.http.Shutdown(context.Background()) })
		shutdowns.Go(func() { _ = c.noCert.Shutdown(context.Background()) })
		shutdowns.Wait()
		_ = c.gateway.Close()
		c.gatewayBackend.Stop() // gRPC cannot gracefully stop requests that came through ServeHTTP
	})
	wg.Wait()
}

// stop closes all connections immediately.
func (c *clientServers) stop() {
	_ = c.http.Close()
	_ = c.noCert.Close()
	_ = c.gateway.Close()
	c.gatewayBackend.Stop()
	c.grpc.Stop()
}

// chanListener is a net.Listener for connections that another listener has accepted.
type chanListener struct {
	conns  chan net.Conn
	closed context.Context
	close  context.CancelFunc
}

func newChanListener() *chanListener {
	l := &chanListener{conns: make(chan net.Conn)}
	l.closed, l.close = context.WithCancel(context.Background())
	return l
}

// deliver passes a connection to the server. It returns false if the listener is closed.
func (l *chanListener) deliver(conn net.Conn) bool {
	select {
	case l.conns <- conn:
		return true
	case <-l.closed.Done():
		return false
	}
}

// dial opens an in-process connection to the server.
func (l *chanListener) dial(context.Context, string) (net.Conn, error) {
	clientEnd, serverEnd := net.Pipe()
	if !l.deliver(serverEnd) {
		return nil, net.ErrClosed
	}
	return clientEnd, nil
}

func (l *chanListener) Accept() (net.Conn, error) {
	select {
	case conn := <-l.conns:
		return conn, nil
	case <-l.closed.Done():
		return nil, net.ErrClosed
	}
}

func (l *chanListener) Close() error {
	l.close()
	return nil
}

func (l *chanListener) Addr() net.Addr { return &net.TCPAddr{} }
