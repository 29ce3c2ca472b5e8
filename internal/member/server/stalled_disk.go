package server

import (
	"sync"
	"time"

	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/member/etcdline"
)

// diskWatch tells whether etcd goes on with what raft has decided. Where its disk hangs it does not, and still
// names the leader of before: clients wait in vain, and others are taken away as if this member served.
type diskWatch struct {
	mu    sync.Mutex
	at    uint64 // the last entry that etcd has taken over
	since time.Time
}

// stalledAfter is how long etcd may take.
const stalledAfter = 3 * time.Second

// stalls is told how far etcd and raft are, and whether both name the same leader.
func (w *diskWatch) stalls(at, raft uint64, agree bool, now time.Time) bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	if at != w.at || raft <= at && agree || w.since.IsZero() {
		w.at, w.since = at, now
	}
	return now.Sub(w.since) > stalledAfter
}

// stalled reports whether etcd does not go on.
func (s *Server) stalled() bool {
	status, known := s.raftStatus()
	taken := max(s.Server.CommittedIndex(), status.Applied) // etcd does not count the snapshot that it started from
	return known && s.disk.stalls(taken, etcdline.StateOf(status).Commit, status.Lead == uint64(s.Server.Leader()), time.Now())
}

// leader is whom etcd follows; zero while it does not go on.
func (s *Server) leader() etcd.MemberID {
	if s.stalled() {
		return 0
	}
	return etcd.MemberID(s.Server.Leader())
}
