package server

import (
	"testing"
	"time"

	"github.com/quorate/quorate/internal/member/etcdline"
)

func TestStalledDisk(t *testing.T) {
	t.Parallel()
	startTime := time.Now()
	for name, c := range map[string]struct {
		etcdIndex, raftIndex uint64
		sameLeader           bool
		wantStalled          bool
	}{
		"idle":                        {10, 10, true, false},
		"far behind, but progressing": {11, 5000, true, false},
		"behind without progress":     {10, 11, true, true},
		"there is another leader":     {10, 10, false, true},
	} {
		var w stallDetector
		w.observe(10, 10, true, startTime)
		if got := w.observe(c.etcdIndex, c.raftIndex, c.sameLeader, startTime.Add(time.Minute)); got != c.wantStalled {
			t.Errorf("%s: %t", name, got)
		}
	}
}

// TestRaftStatus verifies that etcd still exposes raft's status. It is not parallel, because only the last server does.
func TestRaftStatus(t *testing.T) {
	s := startSingleMember(t)
	if status, known := etcdline.ReadRaftStatus(s.ID()); !known || etcdline.HardStateOf(status).Commit == 0 {
		t.Errorf("raft's status is %v, known: %t", status, known)
	}
}
