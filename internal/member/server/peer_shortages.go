package server

import (
	"cmp"
	"context"
	"net/http"
	"sync"
	"sync/atomic"
	"time"

	"github.com/quorate/quorate/internal/lib/etcd"
)

// ShortagePath is the path on the probe port that tells the other members whether to hold back large writes.
const ShortagePath = "/volumez"

// The HTTP statuses of ShortagePath.
const (
	noShortage       = http.StatusOK
	volumeNearlyFull = http.StatusInsufficientStorage
	leaderLogFull    = http.StatusTooManyRequests
)

// Shortage returns the HTTP status and the text for ShortagePath. A follower does not report a full log: it would stop
// the large writes of the whole cluster for as long as it applies nothing.
func (s *Server) Shortage() (int, string) {
	switch {
	case s.Space().IsNearlyFull():
		return volumeNearlyFull, "the volume is nearly full"
	case s.monitor.logFull.Load() && s.leader() == s.ID():
		return leaderLogFull, "the raft log takes too much memory"
	default:
		return noShortage, "ok"
	}
}

const (
	// peerPollBytes is the amount of large writes after which the peers are polled. Without large writes there is no traffic.
	peerPollBytes   = 1 << 20
	peerPollTimeout = time.Second
)

// peerShortages tracks which other members are short of space or memory, because all of them store a write through this
// member. A peer that does not respond counts as having room: a failed member must not stop writes.
type peerShortages struct {
	transport     *http.Transport
	unpolledBytes atomic.Int64
	polling       sync.Map // set of etcd.MemberID
	reported      sync.Map // etcd.MemberID to peerShortage
}

func newPeerShortages() *peerShortages {
	return &peerShortages{transport: newProbeTransport()}
}

type peerShortage struct {
	name   etcd.MemberName
	status int
}

// find returns a peer whose last response had the given status.
func (p *peerShortages) find(status int) (etcd.MemberName, bool) {
	for _, value := range p.reported.Range {
		if shortage := value.(peerShortage); shortage.status == status {
			return shortage.name, true
		}
	}
	return "", false
}

// pollPeerShortages polls each peer in the background after enough large writes, and keeps polling a peer until it has room again.
func (s *Server) pollPeerShortages(ctx context.Context) {
	p := s.peers
	if p.unpolledBytes.Load() < peerPollBytes {
		return
	}
	p.unpolledBytes.Store(0)
	for _, m := range s.Members() {
		if m.ID == s.ID() {
			continue
		}
		if _, running := p.polling.LoadOrStore(m.ID, true); running {
			continue
		}
		go func() {
			defer p.polling.Delete(m.ID)
			defer p.reported.Delete(m.ID)
			for status := s.askShortage(ctx, m); status == volumeNearlyFull || status == leaderLogFull; status = s.askShortage(ctx, m) {
				p.reported.Store(m.ID, peerShortage{m.Name, status})
				s.sleep(ctx, volumeInterval)
			}
		}()
	}
}

func (s *Server) askShortage(ctx context.Context, m etcd.Member) (status int) {
	ctx, cancel := context.WithTimeout(ctx, peerPollTimeout)
	defer cancel()
	return cmp.Or(s.askPeer(ctx, m, http.MethodHead, ShortagePath), noShortage)
}
