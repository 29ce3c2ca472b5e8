package server

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"go.etcd.io/etcd/api/v3/etcdserverpb"

	"github.com/quorate/quorate/internal/member/etcdline"
)

const (
	// fenceReadInterval limits how often held writes make the member read its alarms.
	fenceReadInterval = 10 * time.Millisecond
	// shortestTTL is the lower limit of etcd for a lease.
	shortestTTL     = time.Second
	renewalInterval = shortestTTL / 2
	// revocationTime is how long etcd may take to propose the revocations of leases that it has found expired.
	revocationTime = time.Second
	// fenceTimeout limits one renewal, and the lifting of the fence.
	fenceTimeout = 5 * time.Second
)

// fenceState is what a member knows of its fences.
type fenceState struct {
	isAbsent atomic.Bool  // the last read of the alarms has found no fence
	readAt   atomic.Int64 // Unix time in nanoseconds

	mu        sync.Mutex
	renewedAt time.Time // when no lease was last known to be expired
	expiredAt time.Time // when a lease may last have been expired
}

// IsFenced implements filter.Member. Without a fence, it only loads a flag. Each report and readiness probe updates that flag.
func (s *Server) IsFenced(reread bool) bool {
	if !reread && s.fence.isAbsent.Load() {
		return false
	}
	if now := time.Now().UnixNano(); reread || time.Duration(now-s.fence.readAt.Load()).Abs() > fenceReadInterval {
		s.fence.readAt.Store(now)
		s.readFacts()
	}
	return !s.fence.isAbsent.Load()
}

// HasOwnFence reports whether the fence with which the timeline began is still up.
func (s *Server) HasOwnFence() bool { return slices.Contains(s.readFacts().fences, s.config.Fence) }

// renewLeasesWhileFenced keeps all leases alive until the own fence is lifted, because their owners may still renew them at
// the source of the move. Only the leader expires leases.
func (s *Server) renewLeasesWhileFenced() {
	for s.config.Fence != 0 && s.sleep(s.Clients.ctx, renewalInterval) {
		if s.readFacts().size > 0 && !s.HasOwnFence() { // A member that is not listed yet has no size and no alarms.
			return
		}
		ctx, cancel := context.WithTimeout(s.Clients.ctx, fenceTimeout)
		_, _ = s.renewLeases(ctx) // The next renewal makes up for a failure.
		cancel()
	}
}

// renewLeases gives every lease its whole TTL if this member leads. It returns when a lease may last have been expired.
//
// LeaseRenew would block on an expired lease, which etcd cannot revoke under a fence. But a leader renews all leases, also
// expired ones, whenever it applies an empty entry, because its term begins with one.
func (s *Server) renewLeases(ctx context.Context) (expiredAt time.Time, err error) {
	s.fence.mu.Lock()
	defer s.fence.mu.Unlock()
	start := time.Now()
	if s.Server.Lead() != uint64(s.ID()) {
		s.fence.renewedAt = start
		return s.fence.expiredAt, nil
	}
	if err = s.Server.Process(ctx, etcdline.EmptyProposal(uint64(s.ID()))); err == nil {
		_, err = s.Server.Alarm(ctx, &etcdserverpb.AlarmRequest{Action: etcdserverpb.AlarmRequest_GET}) // It is applied after that entry.
	}
	if err != nil {
		return time.Time{}, fmt.Errorf("renew the leases: %w", err)
	}
	if time.Since(s.fence.renewedAt) > shortestTTL+s.Server.Cfg.ElectionTimeout() { // etcd adds this timeout to each TTL.
		s.fence.expiredAt = time.Now()
	}
	s.fence.renewedAt = start
	return s.fence.expiredAt, nil
}

// Open renews all leases, and then lifts the own fence for all members. After a late renewal, it first lets the revocations
// that etcd has queued fail on the fence.
func (s *Server) Open() error {
	ctx, cancel := context.WithTimeout(s.Clients.ctx, fenceTimeout)
	defer cancel()
	expiredAt, err := s.renewLeases(ctx)
	for err == nil && time.Since(expiredAt) < revocationTime && s.sleep(ctx, renewalInterval/2) {
		expiredAt, err = s.renewLeases(ctx)
	}
	if err := cmp.Or(err, ctx.Err()); err != nil {
		return err
	}
	lift := &etcdserverpb.AlarmRequest{Action: etcdserverpb.AlarmRequest_DEACTIVATE, MemberID: uint64(s.config.Fence), Alarm: etcdserverpb.AlarmType_CORRUPT}
	if _, err := s.Server.Alarm(ctx, lift); err != nil {
		return fmt.Errorf("disarm the alarm: %w", err)
	}
	s.database.refresh(s.readFacts, s.Stopped)
	return nil
}
