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

// A new cluster has no leader, but raft still waits for an election timeout of half a second or more. To save that
// time, the initial member with the lowest ID starts an election as soon as its peers are reachable. The only member
// of a cluster does so at every start. An election is safe at any time; if this one fails, the normal timeout starts
// the next.

const (
	campaignTimeout  = 2 * time.Second // afterwards raft's election timeout applies
	peerPollInterval = 50 * time.Millisecond
	// campaignRetryInterval is needed because raft ignores the request until the initial entries are applied.
	campaignRetryInterval = 10 * time.Millisecond
)

// ShouldCampaign reports whether no other member can be expected to lead. It checks the ID of a single member, because
// a learner that is catching up temporarily lists only one other member.
func (s *Server) ShouldCampaign(authorization *memberapi.Authorization) bool {
	if members := s.Members(); len(members) == 1 {
		return members[0].ID == s.ID() && !members[0].IsLearner
	}
	return authorization != nil && !authorization.Formed && s.hasLowestID()
}

// hasAppliedAllCommitted reports whether raft has applied all entries that it knows are committed. A candidate scans
// the unapplied entries for membership changes, and raft panics if etcd has already dropped them from memory. Beyond
// 100 entries, etcd drops them as soon as it applies them, and raft learns of that slightly later. If raft's status is
// unavailable, the result is false and the normal timeout applies.
func (s *Server) hasAppliedAllCommitted() bool {
	status, known := etcdline.ReadRaftStatus(s.ID())
	return known && status.Applied >= etcdline.HardStateOf(status).Commit
}

// Campaign triggers an election. It returns once one has started, or after campaignTimeout. During a bootstrap it does
// not wait for entries to be applied, because there are only a few.
func (s *Server) Campaign(ctx context.Context, log *zap.Logger, bootstrap bool) {
	ctx, cancel := context.WithTimeout(ctx, campaignTimeout)
	defer cancel()
	initial := s.currentElection()
	if !s.awaitPeers(ctx) {
		return
	}
	for !s.currentElection().hasStartedSince(initial) {
		if bootstrap || s.hasAppliedAllCommitted() {
			if err := s.Server.Process(ctx, etcdline.TimeoutNow(uint64(s.ID()))); err != nil {
				return // etcd is stopping
			}
		}
		if !s.sleep(ctx, campaignRetryInterval) {
			return
		}
	}
	log.Info("an election has begun")
}

// election is a raft term and its leader, which is zero if unknown.
type election struct{ term, leader uint64 }

// currentElection reads raft's status directly. etcd learns of a leader only after a disk write, and of a term only
// after it applies an entry of that term.
func (s *Server) currentElection() election {
	if status, known := etcdline.ReadRaftStatus(s.ID()); known {
		return election{etcdline.HardStateOf(status).Term, status.Lead}
	}
	return election{leader: s.Server.Lead()}
}

// hasStartedSince reports whether any member has campaigned since initial. Another campaign would depose the winner,
// and a member whose first proposal is lost that way starts serving seven seconds later.
func (e election) hasStartedSince(initial election) bool {
	return e.leader != 0 || e.term > initial.term
}

// hasLowestID reports whether this member has the lowest ID.
func (s *Server) hasLowestID() bool {
	return !slices.ContainsFunc(s.Members(), func(m etcd.Member) bool { return m.ID < s.ID() })
}

// awaitPeers waits until all other members accept connections from peers.
func (s *Server) awaitPeers(ctx context.Context) bool {
	pending := slices.Clone(s.Members())
	for {
		pending = slices.DeleteFunc(pending, func(m etcd.Member) bool {
			return m.ID == s.ID() || slices.ContainsFunc(m.PeerURLs, func(u string) bool { return acceptsConnections(ctx, u) })
		})
		if len(pending) == 0 {
			return true
		}
		if !s.sleep(ctx, peerPollInterval) {
			return false
		}
	}
}

func acceptsConnections(ctx context.Context, peerURL string) bool {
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
