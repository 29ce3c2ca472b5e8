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

	"github.com/google/uuid"
	"go.uber.org/zap"

	"github.com/quorate/quorate/internal/lib/bounds"
	"github.com/quorate/quorate/internal/member/control"
	"github.com/quorate/quorate/internal/member/etcdline"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/member/server"
)

// Member is the lifecycle of one member.
type Member struct {
	*control.Handler
	startID  string // of this start of the pod
	logLevel zap.AtomicLevel
	lock     atomic.Pointer[os.File] // on the volume; nil until no other process uses it
	removed  atomic.Bool             // etcd logged, or a peer said, that the cluster removed it

	startsQuickly func(*server.Server) bool // tests have no database that is slow to load

	tasks  chan func() error // the loop takes one when no other runs
	pings  chan struct{}
	exited chan error    // the running etcd ended on its own
	hurry  chan struct{} // a second signal: do not drain
	quit   chan struct{} // closed when Run returns; ends what the member started

	closing sync.WaitGroup // what Run leaves to the end of the process: a boot, an etcd that closes
}

// New prepares a member; Run starts it. The level follows etcd's log-level
// setting.
func New(config server.Config, log *zap.Logger, level zap.AtomicLevel) (*Member, error) {
	config, err := config.Complete()
	if err != nil {
		return nil, fmt.Errorf("configure the member: %w", err)
	}
	m := &Member{
		startID: uuid.NewString(), logLevel: level, startsQuickly: (*server.Server).StartsQuickly,
		tasks:  make(chan func() error),
		pings:  make(chan struct{}),
		exited: make(chan error, 1),
		hurry:  make(chan struct{}),
		quit:   make(chan struct{}),
	}
	own := log.Named("member").With(zap.String("cluster", config.Cluster), zap.String("member", string(config.Name)))
	m.Handler = control.New(config, own, tapped(log.Named("etcd"), m.listen), m)
	m.Show(memberapi.StateStarting, "", readingMessage)
	return m, nil
}

// Run serves until ctx is done and the member has stopped in good order, or
// until etcd dies. An error means that the process should end with a failure,
// so that the kubelet starts it again.
func (m *Member) Run(ctx context.Context) error {
	servers, err := m.serve()
	if err != nil {
		return err
	}
	m.Log.Info("member is up", zap.String("peerURL", m.Config.PeerURL), zap.String("clientURL", m.Config.ClientURL),
		zap.String("clientService", m.Config.ClientService), zap.Stringer("etcd", etcdline.BinaryVersion()))
	err = m.loop(ctx)
	close(m.quit)
	for _, s := range servers {
		err = errors.Join(err, shutdown(s))
	}
	return err
}

// headerTimeout is how long a caller may take for its TLS handshake, and for the header of a request.
const headerTimeout = 5 * time.Second

// serve opens the probe and the control port. They stay open to the very end.
func (m *Member) serve() ([]*http.Server, error) {
	l := m.Config.Listen
	probes := bounds.Server(&http.Server{Handler: m.probes(), ReadHeaderTimeout: headerTimeout, ErrorLog: callerLog(m.Log)})
	protocol := bounds.Server(&http.Server{Handler: m.HTTP(), ReadHeaderTimeout: headerTimeout, ReadTimeout: 10 * time.Second,
		TLSConfig: m.TLS(), ErrorLog: callerLog(m.Log)})
	onProbe, err := net.Listen("tcp", l.Address(l.Probe))
	if err != nil {
		return nil, fmt.Errorf("listen for probes: %w", err)
	}
	onControl, err := net.Listen("tcp", l.Address(l.Control))
	if err != nil {
		return nil, errors.Join(fmt.Errorf("listen for the operator: %w", err), onProbe.Close())
	}
	go m.serveOn(func() error { return probes.Serve(onProbe) })
	go m.serveOn(func() error { return protocol.ServeTLS(onControl, "", "") })
	return []*http.Server{probes, protocol}, nil
}

func (m *Member) serveOn(serve func() error) {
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
