package server

import (
	"context"
	"errors"
	"fmt"
	"time"

	"go.etcd.io/etcd/server/v3/embed"
	"go.uber.org/zap"

	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/member/etcdline"
	"github.com/quorate/quorate/internal/member/volume"
)

// Server is a started etcd.
type Server struct {
	*embed.Etcd
	config  Config
	Ended   chan struct{} // closed once we end it
	Clients *clientPort
	atStart volume.Database // what was in the database before etcd started, where etcd itself does not know yet

	started  time.Time
	loadTime time.Duration // of the data that came from the leader, in a member that joins

	disk      diskWatch
	database  inDatabase
	hashing   hashing
	comparing comparing
	trusts    string // whom it trusts: what lay there just before it started
}

// Start starts etcd on the data that is there; it asks no peer.
func Start(config Config, log *zap.Logger) (*Server, error) {
	c, err := EmbedConfig(config)
	if err != nil {
		return nil, fmt.Errorf("configure etcd: %w", err)
	}
	c.ZapLoggerBuilder = embed.NewZapLoggerBuilder(log)
	port, err := openClientPort(config.Listen.Address(config.Listen.Client))
	if err != nil {
		return nil, err
	}
	etcdFlags.RLock()
	defer etcdFlags.RUnlock()
	s := &Server{
		config: config, Ended: make(chan struct{}), Clients: port, atStart: membersAtStart(volume.Layout(config.Dir)),
		trusts: config.trustOnDisk(),
	}
	if s.Etcd, err = embed.StartEtcd(c); err != nil {
		port.end(0)
		return nil, fmt.Errorf("start etcd: %w", err)
	}
	s.started = time.Now()
	s.comparing.recall(volume.Layout(config.Dir), etcd.ClusterID(s.Server.Cluster().ID()), s.ID(), log)
	go port.serve(s)
	return s, nil
}

// Joined reports whether the member has published itself through a quorum; only
// from then on does etcd serve clients.
func (s *Server) Joined() bool {
	select {
	case <-s.Server.ReadyNotify():
		return true
	default:
		return false
	}
}

// ID is the member's own.
func (s *Server) ID() etcd.MemberID { return etcd.MemberID(etcdline.MemberID(s.Server)) }

// membersAtStart reads the database for a release line whose list of members is behind
// until etcd has applied its log again. It is nothing where the database cannot be read, which
// etcd will say better, or where a snapshot holds all that the database does.
func membersAtStart(l volume.Layout) volume.Database {
	if !etcdline.MembersAreReplayed {
		return volume.Database{}
	}
	db := volume.ReadDatabase(l)
	if db.Condition != volume.Readable || volume.LastSnapshot(l) >= db.Applied {
		return volume.Database{}
	}
	return db
}

// Members is the cluster as this member has applied it. It may be of the past: who
// was added since is known by the others alone.
func (s *Server) Members() etcd.Members {
	if s.Server.AppliedIndex() < s.atStart.Applied {
		return s.atStart.Members
	}
	var list etcd.Members
	for _, m := range s.Server.Cluster().Members() {
		list = append(list, volume.MemberOf(m))
	}
	return list
}

// Self is this member in its own member list; nil until its log has got there.
func (s *Server) Self() *etcd.Member {
	if m, listed := s.Members().ByID(s.ID()); listed {
		return &m
	}
	return nil
}

// Dead waits for etcd to end and returns why; nil if it was us who ended it.
func (s *Server) Dead() error {
	select {
	case <-s.Ended:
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

// sleep waits so long. It returns false as soon as the context is done or we end etcd.
func (s *Server) sleep(ctx context.Context, d time.Duration) bool {
	select {
	case <-time.After(d):
		return true
	case <-ctx.Done():
	case <-s.Ended:
	}
	return false
}

// closeGrace is how long a closing etcd waits for requests that are under way.
// Without a quorum they would take seven seconds.
const closeGrace = 500 * time.Millisecond

// End closes etcd, clients first.
func (s *Server) End() {
	close(s.Ended)
	s.database.close()
	s.comparing.close()
	s.hashing.close()
	s.Clients.end(closeGrace)
	if !s.Joined() {
		s.Server.HardStop() // there is nobody to hand leadership over to
	}
	s.Close()
}
