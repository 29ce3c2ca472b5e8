package server

import (
	"context"
	"crypto/hmac"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/quorate/quorate/internal/lib/etcd"
)

// The paths on the probe port at which the leader prepares a transfer, with POST and a signature.
const (
	// ReachPath asks whether a member reaches the other voters by their names.
	ReachPath = "/reach"
	// HoldPath asks for a hold of proposals.
	HoldPath = "/hold"
)

const (
	// maxHoldWait is how long the leader waits for the hold to begin, and for the proposals in flight to reach its log. That takes
	// milliseconds, but much longer on a node that a drain keeps busy. The rest of MaxTransferWait is for the election.
	maxHoldWait = MaxTransferWait / 2
	// reachTimeout limits one attempt to reach a voter. The former address of a pod usually gives no answer at all.
	reachTimeout = 500 * time.Millisecond
	// maxReachWait is how long one MoveLeader request waits for the names. The operator gives up after five seconds.
	maxReachWait       = 3 * time.Second
	reachRetryInterval = 50 * time.Millisecond
)

var errVotersNotConnected = status.Error(codes.Unavailable,
	"etcdserver: leadership has not moved, because some members cannot reach each other yet, as after a restart; retry in a few seconds")

// awaitConnectedVoters waits until all active voters reach each other by name. DNS keeps the former address of a restarted pod
// for up to 30 seconds. Two followers that have just restarted may therefore have no connection, which shows only when one of
// them leads. After isolationTimeout, DNS is not the cause, and the transfer proceeds.
func (s *Server) awaitConnectedVoters(ctx context.Context) error {
	for start := time.Now(); !s.areVotersConnected(ctx); {
		since := s.transferPostponedAt.Load()
		if since == nil || time.Since(*since) > 2*isolationTimeout { // The earlier transfer was abandoned.
			since = &start
			s.transferPostponedAt.Store(since)
		}
		if time.Since(*since) > isolationTimeout {
			s.GetLogger().Warn("some members cannot reach each other on the port of the probes; writes may hang while the leadership moves")
			break
		}
		if time.Since(start) > maxReachWait || !s.sleep(ctx, reachRetryInterval) {
			return errVotersNotConnected
		}
	}
	s.transferPostponedAt.Store(nil)
	return nil
}

// areVotersConnected is also true without raft's progress, because a stopped voter would then look like a stale name.
func (s *Server) areVotersConnected(ctx context.Context) bool {
	progress := s.readProgress(ctx)
	return progress == nil || s.askVoters(ctx, progress, ReachPath, 2*reachTimeout)
}

// holdAllProposals makes every member hold new proposals until it sees a new leader, and waits for those in flight. A member
// that is not reached is as well off as on plain etcd, so the transfer proceeds.
func (s *Server) holdAllProposals(ctx context.Context, progress raftProgress) {
	ctx, cancel := context.WithTimeout(ctx, maxHoldWait)
	defer cancel()
	drained := s.filter.HoldProposals()
	if !s.askVoters(ctx, progress, HoldPath, maxHoldWait) {
		s.GetLogger().Warn("a member has not confirmed in time that it holds its writes; they may hang while the leadership moves")
	}
	select {
	case <-drained:
	case <-ctx.Done():
	}
}

// askVoters sends the leader's signed request to each voter that raft considers active. A learner accepts no writes.
func (s *Server) askVoters(ctx context.Context, progress raftProgress, path string, timeout time.Duration) (allAnswered bool) {
	var ids []string
	for _, m := range s.Members().Voters() {
		if m.ID == s.ID() || progress == nil || progress[uint64(m.ID)].RecentActive {
			ids = append(ids, m.ID.String())
		}
	}
	term := s.Server.Term()
	query := url.Values{"term": {strconv.FormatUint(term, 10)}, "signature": {s.signRequest(path, s.ID(), term)}, "voters": {strings.Join(ids, ",")}}
	return s.askAll(ctx, ids, http.MethodPost, path+"?"+query.Encode(), timeout)
}

// askAll sends a request to the other members with these IDs. It returns false if one does not respond, or is unavailable.
func (s *Server) askAll(ctx context.Context, ids []string, method, path string, timeout time.Duration) bool {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	var peers sync.WaitGroup
	var hasFailed atomic.Bool
	for _, m := range s.Members() {
		if m.ID != s.ID() && slices.Contains(ids, m.ID.String()) {
			peers.Go(func() {
				if status := s.askPeer(ctx, m, method, path); status == 0 || status == http.StatusServiceUnavailable {
					hasFailed.Store(true)
				}
			})
		}
	}
	peers.Wait()
	return !hasFailed.Load()
}

// ServeLeader serves ReachPath and HoldPath, only to the current leader. It responds to a hold when the proposals in flight have finished.
func (s *Server) ServeLeader(w http.ResponseWriter, r *http.Request) {
	query := r.URL.Query()
	term, err := strconv.ParseUint(query.Get("term"), 10, 64)
	want := s.signRequest(r.URL.Path, etcd.MemberID(s.Server.Leader()), term)
	switch {
	case err != nil || term < s.Server.Term() || !hmac.Equal([]byte(query.Get("signature")), []byte(want)):
		http.Error(w, "only the current leader can send this request", http.StatusForbidden)
	case r.URL.Path == HoldPath:
		<-s.filter.HoldProposals()
	case !s.askAll(r.Context(), strings.Split(query.Get("voters"), ","), http.MethodHead, ShortagePath, reachTimeout):
		http.Error(w, "a voter cannot be reached by its name", http.StatusServiceUnavailable)
	}
}

// signRequest covers leader and term, so that a recorded request is useless after the transfer.
func (s *Server) signRequest(path string, leader etcd.MemberID, term uint64) string {
	return s.filter.SignPeerRequest(fmt.Sprintf("%s %s %s %d", path, s.Server.Cluster().ID(), leader, term))
}
