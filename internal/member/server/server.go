package server

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"sync/atomic"
	"time"

	"go.etcd.io/etcd/server/v3/embed"
	"go.uber.org/zap"

	"github.com/quorate/quorate/internal/lib/cgroup"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/member/clientconn"
	"github.com/quorate/quorate/internal/member/crosscheck"
	"github.com/quorate/quorate/internal/member/dbscan"
	"github.com/quorate/quorate/internal/member/etcdline"
	"github.com/quorate/quorate/internal/member/filter"
	"github.com/quorate/quorate/internal/member/filter/membudget"
	"github.com/quorate/quorate/internal/member/volume"
)

// Server is a started etcd.
type Server struct {
	*embed.Etcd
	config          Config
	Stopped         chan struct{} // closed when Stop is called
	Clients         *clientPort
	Scanner         *dbscan.Scanner
	CrossCheck      *crosscheck.Checker
	databaseAtStart volume.Database // the database before etcd started; see membersAtStart

	startTime time.Time
	loadTime  time.Duration // how long a joining member took to load the leader's data

	monitor   volumeMonitor
	shortages peerShortages
	filter    *filter.Filter
	conns     *clientconn.Table

	gateOpened atomic.Bool               // see OpenGate
	startGate  atomic.Pointer[startGate] // nil if etcd has started without a gate
	fence      fenceState

	writeStop writeStop

	disk        stallDetector
	progress    progressTracker
	termStart   termStart
	samples     metricSamples
	incoming    incomingDatabase
	database    factsCache
	isolation   isolationDetector
	loadedTrust string // digest of the CA bundles just before etcd started
}

// Start starts etcd on the existing data, without querying any peer.
func Start(config Config, log *zap.Logger) (*Server, error) {
	c, err := EmbedConfig(config)
	if err != nil {
		return nil, fmt.Errorf("configure etcd: %w", err)
	}
	tokenKey, err := config.readTokenKey()
	if err != nil {
		return nil, fmt.Errorf("read the key for tokens: %w", err)
	}
	c.ZapLoggerBuilder = embed.NewZapLoggerBuilder(log)
	maxWALs := c.MaxWalFiles
	c.MaxWalFiles = 0 // limitLog purges the WAL instead of etcd
	port, err := openClientPort(config.Listen.Address(config.Listen.Client))
	if err != nil {
		return nil, err
	}
	if err := volume.Layout(config.Dir).RemoveDefragmentCopies(); err != nil {
		log.Warn("failed to clean up after an interrupted defragmentation", zap.Error(err))
	}
	etcdFlagsMu.RLock()
	defer etcdFlagsMu.RUnlock()
	s := &Server{
		config: config, Stopped: make(chan struct{}), Clients: port, databaseAtStart: membersAtStart(volume.Layout(config.Dir)),
		loadedTrust: config.trustOnDisk(), fence: fenceState{renewedAt: time.Now()},
	}
	if config.ColdStart.IsGated {
		s.startGate.Store(newStartGate())
	}
	started := make(chan struct{})
	defer close(started)
	go exitOnBlockedPanic(started, log)
	if s.Etcd, err = embed.StartEtcd(c); err != nil {
		port.shutdown(0)
		return nil, fmt.Errorf("start etcd: %w", err)
	}
	etcdline.OnPipelineDial(s.Server, detectVanishedPeer)
	s.startTime, s.conns = time.Now(), clientconn.NewTable(s.admitWithoutCertificate, cgroup.MemoryLimit())
	s.filter = filter.New(s.Server, filter.Config{
		Member: s, TokenKey: tokenKey, TokenTTL: config.tokenTTL(), OwnFence: config.Fence, Reads: config.Reads,
		CallerMemory: cmp.Or(config.CallerMemory, membudget.CallerMemory(cgroup.MemoryLimit())), ReadMemory: s.readMemory(),
	})
	s.startVolumeMonitor(maxWALs, log)
	s.Scanner = dbscan.New(s.Server, volume.Layout(config.Dir), func() bool { return s.HasJoined() && s.Self() != nil })
	s.CrossCheck = crosscheck.New(crossCheckedMember{s}, s.Scanner, config.ColdStart.IsGated && s.Scanner.FollowsCrash(), log)
	s.Scanner.Start(s.repeat)
	go s.CrossCheck.Run(port.ctx)
	go s.repeat(s.checkInterval(), s.checkProgress)
	go s.repeat(checksPerSample*s.checkInterval(), s.samples.update)
	go s.repeat(termSampleInterval, func() { s.sampleTerm() })
	go s.repeat(filter.SweepInterval, s.filter.Sweep)
	go s.repeat(filter.SpaceInterval, s.measureSpaceOfUsers)
	go s.repeat(checksPerKeyRead*s.checkInterval(), func() { s.filter.SetReadMemory(s.readMemory()) })
	go s.repeat(checksPerKeyRead*s.checkInterval(), s.reloadTokenKey)
	go s.measureIncomingDatabase()
	go s.renewLeasesWhileFenced()
	go s.watchService(log)
	go port.serve(s)
	return s, nil
}

// HasJoined reports whether the member has published its attributes through a quorum. etcd serves clients only after that.
func (s *Server) HasJoined() bool {
	select {
	case <-s.Server.ReadyNotify():
		return true
	default:
		return false
	}
}

// ID returns the member's ID.
func (s *Server) ID() etcd.MemberID { return etcd.MemberID(etcdline.MemberID(s.Server)) }

// membersAtStart reads the database if this release line has a stale member list until it has replayed its WAL. It
// returns the zero value if the database is unreadable, which etcd will report with a better error, or if a raft
// snapshot is as recent as the database.
func membersAtStart(l volume.Layout) volume.Database {
	if !etcdline.MembersAreReplayed {
		return volume.Database{}
	}
	db := volume.ReadDatabase(l)
	if db.Condition != volume.Readable || volume.LastSnapshotIndex(l) >= db.Applied {
		return volume.Database{}
	}
	return db
}

// Members returns the member list as this member has applied it. The list may be stale and lack members that were
// added later.
func (s *Server) Members() etcd.Members {
	if s.Server.AppliedIndex() < s.databaseAtStart.Applied {
		return s.databaseAtStart.Members
	}
	var list etcd.Members
	for _, m := range s.Server.Cluster().Members() {
		list = append(list, volume.ConvertMember(m))
	}
	return list
}

// Self returns this member's entry in its own member list, or nil until it has applied its own addition.
func (s *Server) Self() *etcd.Member {
	if m, listed := s.Members().ByID(s.ID()); listed {
		return &m
	}
	return nil
}

// WaitForExit waits until etcd stops and returns the cause. It returns nil if Stop was called.
func (s *Server) WaitForExit() error {
	select {
	case <-s.Stopped:
		return nil
	case <-s.Server.StopNotify():
		return errors.New("etcd stopped")
	case err := <-s.Clients.failed:
		return err
	case err, open := <-s.Err():
		if open && err != nil {
			return fmt.Errorf("etcd failed: %w", err)
		}
		return errors.New("etcd stopped serving")
	}
}

// sleep waits for d. It returns false as soon as ctx is done or Stop is called.
func (s *Server) sleep(ctx context.Context, d time.Duration) bool {
	select {
	case <-time.After(d):
		return true
	case <-ctx.Done():
	case <-s.Stopped:
	}
	return false
}

// closeGrace is how long a closing etcd waits for requests in progress. Without a quorum they would take seven seconds.
const closeGrace = 500 * time.Millisecond

// Stop closes the client port and then etcd, without a transfer of the leadership. It must be called only once.
func (s *Server) Stop() {
	close(s.Stopped)
	waitAtMost(s.monitor.done, closeGrace)
	s.database.close()
	s.Scanner.Close()
	s.Clients.shutdown(closeGrace)
	s.Server.HardStop() // Close would wait up to seven seconds for a successor, which may have stopped too.
	s.Close()
}
