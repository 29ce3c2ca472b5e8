package server

import (
	"context"
	"time"

	"github.com/quorate/quorate/internal/lib/etcd"
)

// gateRetryDelay is the pause after a failed linearizable read.
const gateRetryDelay = 100 * time.Millisecond

// IsGated reports whether a caller must be refused because the users of a new timeline are not reconciled yet. commonName
// is that of the caller's verified certificate, or "" if it has none. IsGated takes no lock.
func (s *Server) IsGated(commonName string) bool {
	return s.isGateClosed() && commonName != etcd.Root && commonName != s.config.Gate.Operator
}

func (s *Server) isGateClosed() bool { return s.config.Gate != nil && !s.gateOpened.Load() }

// OpenGate admits all callers once this member has applied all committed entries. A follower would otherwise check
// watches and serializable reads against the old users. It blocks until then, or until etcd stops.
//
// A member that starts without a gate needs no such wait: it serves only after it has applied an entry of its own.
func (s *Server) OpenGate() {
	for ctx := s.Clients.ctx; s.isGateClosed(); {
		attempt, cancel := context.WithTimeout(ctx, s.Server.Cfg.ReqTimeout())
		err := s.Server.LinearizableReadNotify(attempt)
		cancel()
		if err == nil {
			s.gateOpened.Store(true)
		} else if !s.sleep(ctx, gateRetryDelay) {
			return
		}
	}
}
