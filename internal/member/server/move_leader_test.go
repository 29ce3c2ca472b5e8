package server

import (
	"testing"

	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/member/etcdline"
)

func TestBestSuccessor(t *testing.T) {
	t.Parallel()
	voter := func(match uint64) etcdline.RaftProgress {
		return etcdline.RaftProgress{Match: match, RecentActive: true, State: etcdline.Replicating}
	}
	inactive, probing, learner := voter(99), voter(99), voter(99)
	inactive.RecentActive = false
	probing.State = 0 // StateProbe
	learner.IsLearner = true
	for name, c := range map[string]struct {
		progress map[uint64]etcdline.RaftProgress
		want     etcd.MemberID
	}{
		"the longest log":         {map[uint64]etcdline.RaftProgress{1: voter(9), 2: voter(5), 3: voter(7)}, 3},
		"the lowest ID of two":    {map[uint64]etcdline.RaftProgress{1: voter(9), 3: voter(7), 2: voter(7)}, 2},
		"only replicating voters": {map[uint64]etcdline.RaftProgress{1: voter(9), 2: inactive, 3: probing, 4: learner, 5: voter(1)}, 5},
		"no active voter":         {map[uint64]etcdline.RaftProgress{1: voter(9), 2: inactive}, 0},
		"alone":                   {map[uint64]etcdline.RaftProgress{1: voter(9)}, 0},
	} {
		if got := bestSuccessor(1, c.progress); etcd.MemberID(got) != c.want {
			t.Errorf("%s: got %d, want %d", name, got, c.want)
		}
	}
}
