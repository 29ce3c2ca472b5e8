package server

import (
	"context"
	"crypto/hmac"
	"fmt"
	"net/http"
	"net/url"
	"strconv"
	"sync"
	"sync/atomic"

	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/member/peercall"
)

// HoldPath is the path on the probe port at which the leader asks for a hold of proposals, with POST and a signature.
const HoldPath = "/hold"

// maxHoldWait is how long the leader waits for the hold to begin, and for the proposals in flight to reach its log. That takes
// milliseconds, but much longer on a node that a drain keeps busy. The rest of MaxTransferWait is for the election.
const maxHoldWait = MaxTransferWait / 2

// holdAllProposals makes every member hold new proposals until it sees a new leader, and waits for those in flight. A member
// that is not reached is as well off as on plain etcd, so the transfer proceeds.
func (s *Server) holdAllProposals(ctx context.Context, progress raftProgress) {
	ctx, cancel := context.WithTimeout(ctx, maxHoldWait)
	defer cancel()
	drained := s.filter.HoldProposals()
	if !s.askVotersToHold(ctx, progress) {
		s.GetLogger().Warn("a member has not confirmed in time that it holds its writes; they may hang while the leadership moves")
	}
	select {
	case <-drained:
	case <-ctx.Done():
	}
}

// askVotersToHold asks each voter that raft considers active. A learner accepts no writes.
func (s *Server) askVotersToHold(ctx context.Context, progress raftProgress) (allAnswered bool) {
	term := s.Server.Term()
	query := url.Values{"term": {strconv.FormatUint(term, 10)}, "signature": {s.signHold(s.ID(), term)}}

	var peers sync.WaitGroup
	var hasFailed atomic.Bool
	for _, m := range s.Members().Voters() {
		isActive := progress == nil || progress[uint64(m.ID)].RecentActive
		if m.ID == s.ID() || !isActive {
			continue
		}

		peers.Go(func() {
			if s.peers().Call(ctx, m, HoldPath, query, &struct{}{}) != nil {
				hasFailed.Store(true)
			}
		})
	}
	peers.Wait()
	return !hasFailed.Load()
}

// ServeHold serves HoldPath, only to the current leader. It responds when the proposals in flight have finished.
func (s *Server) ServeHold(w http.ResponseWriter, r *http.Request) {
	query := r.URL.Query()
	term, err := strconv.ParseUint(query.Get("term"), 10, 64)
	want := s.signHold(etcd.MemberID(s.Server.Leader()), term)
	if err != nil || term < s.Server.Term() || !hmac.Equal([]byte(query.Get("signature")), []byte(want)) {
		http.Error(w, "only the current leader can send this request", http.StatusForbidden)
		return
	}

	<-s.filter.HoldProposals()
	if peercall.IsCall(r) { // A leader with an earlier agent expects an empty answer.
		s.peers().Serve(w, r, func() any { return struct{}{} })
	}
}

// signHold covers leader and term, so that a recorded request is useless after the transfer.
func (s *Server) signHold(leader etcd.MemberID, term uint64) string {
	return s.filter.Auth.SignPeerRequest(fmt.Sprintf("%s %s %s %d", HoldPath, s.Server.Cluster().ID(), leader, term))
}
