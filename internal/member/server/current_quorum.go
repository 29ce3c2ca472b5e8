package server

import (
	"context"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/quorate/quorate/internal/lib/etcd"
)

// CurrentPath is the path on the probe port that answers with 200 if the member has applied every write that was acknowledged
// before the request, and has the same voters as the caller. The member list of a copy may be outdated, and its quorum too small.
const CurrentPath = "/currentz"

// votersParameter is the query parameter of CurrentPath.
const votersParameter = "voters"

func formatVoters(members etcd.Members) string {
	var ids []string
	for _, voter := range members.Voters() {
		ids = append(ids, voter.ID.String())
	}
	slices.Sort(ids)
	return strings.Join(ids, "-")
}

// ConfirmsCurrent reports whether a request to CurrentPath gets status 200.
func (s *Server) ConfirmsCurrent(r *http.Request) bool {
	return s.isCurrent(r.Context()) && r.URL.Query().Get(votersParameter) == formatVoters(s.Members())
}

// isCurrent reports whether a linearizable read succeeds.
func (s *Server) isCurrent(ctx context.Context) bool {
	ctx, cancel := context.WithTimeout(ctx, s.Server.Cfg.ElectionTimeout())
	defer cancel()
	return s.leader() != 0 && s.Server.LinearizableReadNotify(ctx) == nil
}

// AwaitCurrentQuorum reports whether the voters other than self are a quorum that has every write from before the call. It needs no
// running etcd. It asks them until ctx is done, or isWanted returns false.
func AwaitCurrentQuorum(ctx context.Context, config Config, members etcd.Members, self etcd.MemberID, isWanted func() bool) bool {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	transport := newProbeTransport()
	defer transport.CloseIdleConnections()

	voters, path := members.Voters(), CurrentPath+"?"+votersParameter+"="+formatVoters(members)
	answers := make(chan struct{}, len(voters))
	for _, voter := range voters {
		address, isKnown := config.probeAddress(voter)
		if !isKnown || voter.ID == self {
			continue
		}
		go func() {
			if awaitCurrent(ctx, transport, address, path) {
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

// awaitCurrent asks one member until it is current. It returns false if ctx is done first.
func awaitCurrent(ctx context.Context, transport *http.Transport, address, path string) bool {
	for {
		attempt, cancel := context.WithTimeout(ctx, peerPollTimeout)
		status := askProbePort(attempt, transport, address, http.MethodHead, path)
		cancel()
		if status == http.StatusOK {
			return true
		}

		select {
		case <-time.After(peerQueryInterval):
		case <-ctx.Done():
			return false
		}
	}
}
