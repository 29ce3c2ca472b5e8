package server

import (
	"context"
	"net"
	"net/url"
	"slices"
	"time"

	"go.uber.org/zap"

	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/member/etcdline"
	"github.com/quorate/quorate/internal/member/memberapi"
)

// At a bootstrap there is no leader to wait for, and yet raft waits out an
// election timeout, half a second or more. One founding member, the same for
// all, asks itself to stand for election as soon as its peers can be reached.
// The only member of a cluster does so whenever it starts. Raft is safe
// whenever an election is held; if this one fails, the ordinary timeout brings
// the next.

const (
	electionPatience = 2 * time.Second // then it is left to the timeout
	electionPause    = 50 * time.Millisecond
	// electionRetry: raft ignores the request while founding entries wait to be applied.
	electionRetry = 10 * time.Millisecond
)

// MayStand reports whether nobody else can be expected to lead. A learner that
// catches up goes through a time at which its database lists one member, and
// that is another.
func (s *Server) MayStand(authorized *memberapi.Authorization) bool {
	if members := s.Members(); len(members) == 1 {
		return members[0].ID == s.ID() && !members[0].IsLearner
	}
	return authorized != nil && !authorized.Formed && s.hasLowestID()
}

// hasApplied reports whether raft has applied all that it knows to be committed.
// A candidate looks through what is left for changes of the membership, and raft
// panics where etcd has dropped that from memory already: beyond a hundred
// entries it does so as soon as it has applied them, which raft itself learns a
// moment later. Where raft cannot be asked the ordinary timeout is waited for.
func (s *Server) hasApplied() bool {
	status, known := s.raftStatus()
	return known && status.Applied >= etcdline.StateOf(status).Commit
}

// StandForElection returns once an election has begun, or after electionPatience. Of
// a bootstrap there are but a few entries.
func (s *Server) StandForElection(ctx context.Context, log *zap.Logger, bootstrap bool) {
	ctx, cancel := context.WithTimeout(ctx, electionPatience)
	defer cancel()
	first := s.election()
	if !s.awaitPeers(ctx) {
		return
	}
	for !s.election().begunSince(first) {
		if bootstrap || s.hasApplied() {
			if err := s.Server.Process(ctx, etcdline.TimeoutNow(uint64(s.ID()))); err != nil {
				return // etcd is ending
			}
		}
		if !s.sleep(ctx, electionRetry) {
			return
		}
	}
	log.Info("an election has begun")
}

// election is a term, and its leader as far as one is known.
type election struct{ term, leader uint64 }

// election asks raft itself: etcd learns of a leader only after a write to the disk, and of a term once an entry of it is applied.
func (s *Server) election() election {
	if status, known := s.raftStatus(); known {
		return election{etcdline.StateOf(status).Term, status.Lead}
	}
	return election{leader: s.Server.Lead()}
}

// begunSince reports whether anybody has stood. To stand then would depose the winner, and a member whose
// first entry is lost with it serves seven seconds later.
func (e election) begunSince(first election) bool { return e.leader != 0 || e.term > first.term }

// hasLowestID reports whether this member has the lowest ID.
func (s *Server) hasLowestID() bool {
	return !slices.ContainsFunc(s.Members(), func(m etcd.Member) bool { return m.ID < s.ID() })
}

// awaitPeers waits until all other members accept connections from peers.
func (s *Server) awaitPeers(ctx context.Context) bool {
	pending := slices.Clone(s.Members())
	for {
		pending = slices.DeleteFunc(pending, func(m etcd.Member) bool {
			return m.ID == s.ID() || slices.ContainsFunc(m.PeerURLs, func(u string) bool { return accepts(ctx, u) })
		})
		if len(pending) == 0 {
			return true
		}
		if !s.sleep(ctx, electionPause) {
			return false
		}
	}
}

func accepts(ctx context.Context, peerURL string) bool {
	u, err := url.Parse(peerURL)
	if err != nil {
		return false
	}
	conn, err := (&net.Dialer{}).DialContext(ctx, "tcp", u.Host)
	if err != nil {
		return false
	}
	_ = conn.Close()
	return true
}
