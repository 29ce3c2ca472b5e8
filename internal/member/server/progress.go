package server

import (
	"cmp"
	"context"
	"sync"
	"time"

	"go.uber.org/zap"

	"github.com/quorate/quorate/internal/member/memberapi"
)

// A member cannot tell from its own indexes whether the cluster is idle, because a heartbeat never announces entries
// that the member lacks. A linearizable read can: it gets the commit index from a quorum, and completes once the member
// has applied that index (decision 0029).

const (
	defaultCheckInterval = 2 * time.Second
	// checksUntilUnready is the number of failed checks after which a member is not ready. Counting checks instead of
	// time keeps a paused process from failing at once when it resumes.
	checksUntilUnready = 15
	// checksUntilDisconnect leaves Kubernetes time to remove the endpoint, so that clients reconnect to another member.
	checksUntilDisconnect = checksUntilUnready + 5
)

// progressTracker counts the checks that have failed at one applied index.
type progressTracker struct {
	mu       sync.Mutex
	applied  uint64
	failures int
}

// record adds the result of a check, and returns the number of failures since the last progress.
func (t *progressTracker) record(applied uint64, passed bool) int {
	t.mu.Lock()
	defer t.mu.Unlock()
	if passed || applied != t.applied {
		t.applied, t.failures = applied, 0
	} else {
		t.failures++
	}
	return t.failures
}

func (t *progressTracker) isStuckAt(applied uint64) bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	return applied == t.applied && t.failures >= checksUntilUnready
}

func (s *Server) checkInterval() time.Duration {
	return cmp.Or(s.config.CheckInterval, defaultCheckInterval)
}

// repeat calls f once in each interval until etcd stops.
func (s *Server) repeat(interval time.Duration, f func()) {
	for tick := time.Tick(interval); ; f() {
		select {
		case <-tick:
		case <-s.Server.StoppingNotify():
			return
		}
	}
}

// checkProgress runs one check, and moves leadership and clients off a member that keeps failing it. The operator could
// not do that reliably, because etcd's maintenance API may be blocked too.
func (s *Server) checkProgress() {
	if !s.HasJoined() || !s.IsVoter() || s.leader() == 0 {
		return // The member is not ready anyway. An election neither counts against it nor clears its failures.
	}
	ctx, cancel := context.WithTimeout(context.Background(), s.checkInterval())
	defer cancel()
	passed := len(s.Members().Voters()) == 1 || s.Server.LinearizableReadNotify(ctx) == nil // no quorum is ahead of the only voter
	switch failures := s.progress.record(s.Server.AppliedIndex(), passed); {
	case failures == checksUntilDisconnect:
		go s.Clients.disconnect(s)
	case failures > 0 && failures%checksUntilUnready == 0:
		s.GetLogger().Warn("the member makes no progress", zap.String("cause", string(s.noProgress())),
			zap.Uint64("applied", s.Server.AppliedIndex()), zap.Uint64("committed", s.Server.CommittedIndex()))
		if err := s.abandonLeadership(); err != nil {
			s.GetLogger().Warn("leadership stays with a member that makes no progress", zap.Error(err))
		}
	}
}

// noProgress returns the reason why the member makes no progress, or "" if it does or has nothing to apply.
func (s *Server) noProgress() memberapi.NoProgress {
	switch applied := s.Server.AppliedIndex(); {
	case !s.progress.isStuckAt(applied) || s.leader() == 0:
		return ""
	case s.samples.loadingSnapshot.Load():
		return memberapi.LoadingSnapshot
	case applied < s.Server.CommittedIndex():
		return memberapi.NotApplying
	default:
		return memberapi.NotReceiving
	}
}
