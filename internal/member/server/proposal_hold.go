package server

import (
	"context"
	"crypto/hmac"
	"fmt"
	"net/http"
	"net/url"
	"strconv"
	"sync"
	"time"

	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/member/etcdline"
)

// HoldPath is the path on the probe port at which the leader asks for a hold of proposals, with POST and a signature.
const HoldPath = "/hold"

// maxHoldWait is how long the leader waits for the proposals in flight. It is enough for them to reach its log, and from
// there they survive the transfer.
const maxHoldWait = 200 * time.Millisecond

// holdAllProposals makes every member hold new proposals until it sees a new leader, and waits for those in flight. A member
// that is not reached is as well off as on plain etcd, so no failure is reported. Only the leader may call it.
func (s *Server) holdAllProposals(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, maxHoldWait)
	defer cancel()
	drained := s.filter.HoldProposals()
	raft, isKnown := etcdline.ReadRaftStatus(s.ID())
	term := s.Server.Term()
	query := url.Values{"term": {strconv.FormatUint(term, 10)}, "signature": {s.signHold(s.ID(), term)}}
	var peers sync.WaitGroup
	for _, m := range s.Members().Voters() { // A learner accepts no writes.
		if m.ID != s.ID() && (!isKnown || raft.Progress[uint64(m.ID)].RecentActive) {
			peers.Go(func() { s.askPeer(ctx, m, http.MethodPost, HoldPath+"?"+query.Encode()) })
		}
	}
	peers.Wait()
	select {
	case <-drained:
	case <-ctx.Done():
	}
}

// ServeHold begins a hold that the current leader has asked for, and responds when the proposals in flight have finished.
func (s *Server) ServeHold(w http.ResponseWriter, r *http.Request) {
	query := r.URL.Query()
	term, err := strconv.ParseUint(query.Get("term"), 10, 64)
	want := s.signHold(etcd.MemberID(s.Server.Leader()), term)
	if err != nil || term < s.Server.Term() || !hmac.Equal([]byte(query.Get("signature")), []byte(want)) {
		http.Error(w, "only the current leader can ask for a hold", http.StatusForbidden)
		return
	}
	<-s.filter.HoldProposals()
}

// signHold covers leader and term, so that a recorded request is useless after the transfer.
func (s *Server) signHold(leader etcd.MemberID, term uint64) string {
	return s.filter.SignPeerRequest(fmt.Sprintf("%s %s %s %d", HoldPath, s.Server.Cluster().ID(), leader, term))
}
