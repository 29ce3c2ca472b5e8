package server

import (
	"context"
	"time"

	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/member/peerstatus"
)

// ConfirmsCurrent answers peerstatus.Peers.IsCurrent. voters is the caller's peerstatus.FormatVoters.
func (s *Server) ConfirmsCurrent(ctx context.Context, voters string) bool {
	return s.isCurrent(ctx) && voters == peerstatus.FormatVoters(s.Members())
}

// isCurrent reports whether a linearizable read succeeds.
func (s *Server) isCurrent(ctx context.Context) bool {
	ctx, cancel := context.WithTimeout(ctx, s.Server.Cfg.ElectionTimeout())
	defer cancel()
	return s.leader() != 0 && s.Server.LinearizableReadNotify(ctx) == nil
}

// AwaitCurrentQuorum reports whether the other voters are a quorum that has every write from before the call. It needs no
// running etcd. It asks them until ctx is done, or isWanted returns false.
func AwaitCurrentQuorum(ctx context.Context, peers peerstatus.Peers, members etcd.Members, isWanted func() bool) bool {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()

	voters := members.Voters()
	answers := make(chan struct{}, len(voters))
	for _, voter := range voters {
		if voter.ID == peers.Self {
			continue
		}
		go func() {
			if awaitCurrent(ctx, peers, voter, members) {
				answers <- struct{}{}
			}
		}()
	}

	for current := 0; !etcd.HasQuorum(current, len(voters)); {
		select {
		case <-answers:
			current++
		case <-time.After(peerQueryInterval):
			if !isWanted() {
				return false
			}
		case <-ctx.Done():
			return false
		}
	}
	return true
}

// awaitCurrent asks one voter until it is current. It returns false if ctx is done first.
func awaitCurrent(ctx context.Context, peers peerstatus.Peers, voter etcd.Member, members etcd.Members) bool {
	for !peers.IsCurrent(ctx, voter, members) {
		select {
		case <-time.After(peerQueryInterval):
		case <-ctx.Done():
			return false
		}
	}
	return true
}
