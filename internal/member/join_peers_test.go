package member

import (
	"net"
	"testing"
	"time"
)

// TestJoinWithUnreachablePeer verifies that a peer which hangs or does not resolve does not delay a learner. The
// learner needs only the leader, whereas etcd's own join queries all peers.
func TestJoinWithUnreachablePeer(t *testing.T) {
	if testing.Short() {
		t.Skip("measures the duration of a join, which needs an idle machine")
	}
	t.Parallel()
	for name, c := range map[string]struct {
		writes    int
		breakPeer func(t *testing.T, downPeer, leader *pod, id uint64)
	}{
		"its name does not resolve":                       {writesForLogJoin, setUnresolvableURL},
		"its name does not resolve, join from a snapshot": {writesForSnapshotJoin, setUnresolvableURL},
		"it hangs":                       {writesForLogJoin, listenAndHang},
		"it hangs, join from a snapshot": {writesForSnapshotJoin, listenAndHang},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			pods := newFormedCluster(t, 3)
			putKeys(t, pods[0], c.writes, 100)
			p := newMember(t, pods)
			p.start()
			req := addLearner(t, pods, p)
			leader, followers := waitForLeader(t, pods)
			downPeer, healthy := followers[0], []*pod{leader, followers[1]}
			id := uint64(downPeer.report().Etcd.MemberID)
			must(t, downPeer.stop())
			c.breakPeer(t, downPeer, leader, id)

			startTime := time.Now()
			p.joinAndRun(req)
			timeToRun := time.Since(startTime)
			promote(t, healthy, req.MemberID)
			timeToPromote := time.Since(startTime)
			t.Logf("runs after %v, votes after %v", timeToRun, timeToPromote)
			if timeToPromote > 10*time.Second { // etcd's own join takes 14 s if a peer hangs, and 30 s if a name does not resolve
				t.Errorf("the unreachable peer delayed the learner for %v", timeToPromote)
			}
			requireSameKeys(t, append(healthy, p))
		})
	}
}

func setUnresolvableURL(t *testing.T, _, leader *pod, id uint64) {
	t.Helper()
	_, err := leader.etcd().MemberUpdate(t.Context(), id, []string{"https://nowhere.invalid:2380"})
	must(t, err)
}

// listenAndHang accepts connections at the address of downPeer and never responds.
func listenAndHang(t *testing.T, downPeer, _ *pod, _ uint64) {
	t.Helper()
	l, err := net.Listen("tcp", downPeer.host+":2380")
	must(t, err)
	t.Cleanup(func() { _ = l.Close() })
	go func() {
		for {
			conn, err := l.Accept()
			if err != nil {
				return
			}
			t.Cleanup(func() { _ = conn.Close() })
		}
	}()
}
