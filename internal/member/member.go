package member

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"os"
	"sync"
	"sync/atomic"
	"time"
	"uuid"

	"go.uber.org/zap"

	"github.com/quorate/quorate/internal/lib/bounds"
	"github.com/quorate/quorate/internal/lib/bulkconn"
	"github.com/quorate/quorate/internal/member/control"
	"github.com/quorate/quorate/internal/member/etcdline"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/member/peeraddress"
	"github.com/quorate/quorate/internal/member/server"
)

// Member runs the lifecycle of one etcd member.
type Member struct {
	*control.Handler
	startID  string // identifies this start of the pod
	logLevel zap.AtomicLevel
	lock     atomic.Pointer[os.File] // the volume's lock; nil until it is acquired
	removed  atomic.Bool             // set when etcd's log or a peer reports the member's removal

	peers *peeraddress.Directory // nil without ResolvePeers

	isRestartFaster func(*server.Server) bool // replaced in tests, which have no database that is slow to load

	tasks     chan func() error // received only while no other task runs
	pings     chan struct{}
	exited    chan error    // receives the cause when etcd stops by itself
	skipDrain chan struct{} // closed on the second stop signal
	quit      chan struct{} // closed when Run returns; stops the member's goroutines

	background sync.WaitGroup // work that may outlive Run: a boot, or an etcd that is closing
}

// New prepares a member; Run starts it. The level follows etcd's log-level
// setting.
func New(config server.Config, log *zap.Logger, level zap.AtomicLevel) (*Member, error) {
	config, err := config.Complete()
	if err != nil {
		return nil, fmt.Errorf("configure the member: %w", err)
	}
	m := &Member{
		startID: uuid.New().String(), logLevel: level, isRestartFaster: (*server.Server).IsRestartFaster,
		tasks:     make(chan func() error),
		pings:     make(chan struct{}),
		exited:    make(chan error, 1),
		skipDrain: make(chan struct{}),
		quit:      make(chan struct{}),
	}
	agentLog := log.Named("member").With(zap.String("cluster", config.Cluster), zap.String("member", string(config.Name)))
	m.Handler = control.New(config, agentLog, withTap(log.Named("etcd"), m.inspectEtcdLog), m)
	m.SetState(memberapi.StateStarting, "", readingMessage, "")
	return m, nil
}

// Run serves until ctx is done and the member has stopped gracefully, or until etcd crashes. After an error the
// process should exit with a failure, so that the kubelet restarts it.
func (m *Member) Run(ctx context.Context) error {
	servers, err := m.startHTTPServers()
	if err != nil {
		return err
	}
	m.Log.Info("member is up", zap.String("peerURL", m.Config.PeerURL), zap.String("clientURL", m.Config.ClientURL),
		zap.String("clientService", m.Config.ClientService), zap.Stringer("etcd", etcdline.BinaryVersion()))
	if m.peers != nil {
		go m.syncPeers()
	}
	err = m.runTaskLoop(ctx)
	close(m.quit)
	for _, s := range servers {
		err = errors.Join(err, shutdown(s))
	}
	return err
}

// Close releases the ports and the volume after Run has returned, which takes etcd a second. A process that exits need not call it.
func (m *Member) Close() {
	m.background.Wait()
	_ = m.lock.Load().Close() // fails if the lock was never acquired
}

// headerTimeout is how long a caller may take for its TLS handshake, and for the header of a request.
const headerTimeout = 5 * time.Second

// startHTTPServers opens the probe port and the control port. Both stay open until Run returns.
func (m *Member) startHTTPServers() ([]*http.Server, error) {
	l := m.Config.Listen
	probeServer := bounds.LimitServer(&http.Server{Handler: m.probeHandler(), ReadHeaderTimeout: headerTimeout, ErrorLog: newHTTPErrorLog(m.Log)})
	controlServer := bounds.LimitServer(&http.Server{Handler: m.HTTPHandler(), ReadHeaderTimeout: headerTimeout, ReadTimeout: 10 * time.Second,
		TLSConfig: m.TLSConfig(), ErrorLog: newHTTPErrorLog(m.Log)})
	probeListener, err := net.Listen("tcp", l.Address(l.Probe))
	if err != nil {
		return nil, fmt.Errorf("listen for probes: %w", err)
	}
	controlListener, err := net.Listen("tcp", l.Address(l.Control))
	if err != nil {
		return nil, errors.Join(fmt.Errorf("listen for the operator: %w", err), probeListener.Close())
	}
	go m.serveAndLogError(func() error { return probeServer.Serve(probeListener) })
	go m.serveAndLogError(func() error { return controlServer.ServeTLS(bulkconn.Listener{Listener: controlListener}, "", "") })
	return []*http.Server{probeServer, controlServer}, nil
}

func (m *Member) serveAndLogError(serve func() error) {
	if err := serve(); err != nil && !errors.Is(err, http.ErrServerClosed) {
		m.Log.Error("a port of the member stopped serving", zap.Error(err))
	}
}

func shutdown(s *http.Server) error {
	ctx, cancel := context.WithTimeout(context.Background(), time.Second)
	defer cancel()
	if err := s.Shutdown(ctx); err != nil {
		return s.Close()
	}
	return nil
}
