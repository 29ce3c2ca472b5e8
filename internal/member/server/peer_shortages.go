package server

import (
	"context"
	"sync"
	"sync/atomic"

	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/member/peerstatus"
)

// Shortage returns why the other members should hold back large writes, or "". A follower does not report a full log: it would
// stop the large writes of the whole cluster for as long as it applies nothing.
func (s *Server) Shortage() peerstatus.Shortage {
	switch {
	case s.Space().IsNearlyFull():
		return peerstatus.VolumeNearlyFull
	case s.monitor.logFull.Load() && s.leader() == s.ID():
		return peerstatus.LeaderLogFull
	default:
		return ""
	}
}

// peerPollBytes is the amount of large writes after which the peers are polled. Without large writes there is no traffic.
const peerPollBytes = 1 << 20

// peerShortages tracks which other members are short of space or memory, because all of them store a write through this
// member. A peer that does not respond counts as having room: a failed member must not stop writes.
type peerShortages struct {
	unpolledBytes atomic.Int64
	polling       sync.Map // set of etcd.MemberID
	reported      sync.Map // etcd.MemberID to peerShortage
}

type peerShortage struct {
	name     etcd.MemberName
	shortage peerstatus.Shortage
}

// find returns a peer whose last answer had this shortage.
func (p *peerShortages) find(shortage peerstatus.Shortage) (etcd.MemberName, bool) {
	for _, value := range p.reported.Range {
		if peer := value.(peerShortage); peer.shortage == shortage {
			return peer.name, true
		}
	}
	return "", false
}

// pollPeerShortages polls each peer in the background after enough large writes.
func (s *Server) pollPeerShortages(ctx context.Context) {
	if s.shortages.unpolledBytes.Load() < peerPollBytes {
		return
	}
	s.shortages.unpolledBytes.Store(0)

	for _, m := range s.Members() {
		if m.ID == s.ID() {
			continue
		}
		if _, isPolled := s.shortages.polling.LoadOrStore(m.ID, true); !isPolled {
			go s.pollUntilRoom(ctx, m)
		}
	}
}

// pollUntilRoom records a peer's shortage for as long as it reports one.
func (s *Server) pollUntilRoom(ctx context.Context, m etcd.Member) {
	defer s.shortages.polling.Delete(m.ID)
	defer s.shortages.reported.Delete(m.ID)

	for !s.Server.IsIDRemoved(uint64(m.ID)) {
		shortage := s.peers().Ask(ctx, m).Shortage
		if shortage == "" {
			return
		}
		s.shortages.reported.Store(m.ID, peerShortage{m.Name, shortage})
		s.sleep(ctx, volumeInterval)
	}
}
