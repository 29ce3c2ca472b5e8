package server

import (
	"sync"
	"time"

	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/member/etcdline"
)

// stallDetector detects that etcd no longer processes raft's output. That happens when the disk hangs, and etcd then
// still reports its last leader. Clients would wait in vain, and other members could be taken down as if this member
// were serving.
type stallDetector struct {
	mu           sync.Mutex
	lastIndex    uint64 // the last entry that etcd has received from raft
	lastProgress time.Time
}

// stallTimeout is how long etcd may be behind raft without making progress.
const stallTimeout = 3 * time.Second

// observe records the progress of etcd and raft, and reports whether etcd is stalled.
func (d *stallDetector) observe(etcdIndex, raftIndex uint64, sameLeader bool, now time.Time) bool {
	d.mu.Lock()
	defer d.mu.Unlock()
	if etcdIndex != d.lastIndex || raftIndex <= etcdIndex && sameLeader || d.lastProgress.IsZero() {
		d.lastIndex, d.lastProgress = etcdIndex, now
	}
	return now.Sub(d.lastProgress) > stallTimeout
}

// isStalled reports whether etcd has stopped processing raft's output.
func (s *Server) isStalled() bool {
	status, known := etcdline.ReadRaftStatus(s.ID())
	etcdIndex := max(s.Server.CommittedIndex(), status.Applied) // etcd does not count the snapshot that it started from
	return known && s.disk.observe(etcdIndex, etcdline.HardStateOf(status).Commit, status.Lead == uint64(s.Server.Leader()), time.Now())
}

// leader returns the leader that etcd knows, or zero while etcd is stalled.
func (s *Server) leader() etcd.MemberID {
	if s.isStalled() {
		return 0
	}
	return etcd.MemberID(s.Server.Leader())
}
