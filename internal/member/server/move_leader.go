package server

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/member/etcdline"
)

// MaxTransferWait limits how long a leader waits for a successor, because a shutdown must not wait for a quorum.
const MaxTransferWait = time.Second

// HandOver is the planned transfer of the leadership, during which all members hold proposals. It chooses the voter with the
// longest log. It returns the new leader, or zero if this member is not the leader, no voter qualifies, or etcd chose the successor.
func (s *Server) HandOver(ctx context.Context) (etcd.MemberID, error) {
	return s.transferLeadership(ctx, s.holdAllProposals)
}

// abandonLeadership is HandOver for a leader that is stuck. Its proposals in flight would never finish, so there is no hold.
func (s *Server) abandonLeadership() error {
	ctx, cancel := context.WithTimeout(context.Background(), MaxTransferWait)
	defer cancel()
	_, err := s.transferLeadership(ctx, func(context.Context, raftProgress) {})
	return err
}

func (s *Server) transferLeadership(ctx context.Context, prepare func(context.Context, raftProgress)) (etcd.MemberID, error) {
	self := uint64(s.ID())
	if s.Server.Lead() != self || len(s.Members().Voters()) == 1 {
		return 0, nil
	}
	progress := s.readProgress(ctx)
	if progress == nil {
		prepare(ctx, nil)
		return 0, s.transferToLongestConnected(ctx)
	}
	successor := bestSuccessor(self, progress)
	if successor == 0 {
		return 0, nil
	}
	prepare(ctx, progress)
	if err := s.Server.MoveLeader(ctx, self, successor); err != nil {
		return 0, fmt.Errorf("move leadership to %s: %w", etcd.MemberID(successor), err)
	}
	return etcd.MemberID(successor), nil
}

// prepareMoveLeader runs before etcd serves an authorized MoveLeader request. It does nothing if no transfer will follow.
func (s *Server) prepareMoveLeader(ctx context.Context, target etcd.MemberID) {
	_, isVoter := s.Members().Voters().ByID(target)
	if isVoter && target != s.ID() && etcd.MemberID(s.Server.Leader()) == s.ID() {
		s.holdAllProposals(ctx, s.readProgress(ctx))
	}
}

// raftProgress is the leader's view of each member, by ID.
type raftProgress = map[uint64]etcdline.RaftProgress

// responseTime is how long a healthy follower may take to respond to the leader.
const responseTime = 150 * time.Millisecond

// readProgress returns nil if the progress is unknown. Once in each election timeout, raft marks all followers as inactive until
// their next response, so an inactive one gets responseTime.
func (s *Server) readProgress(ctx context.Context) raftProgress {
	for start := time.Now(); ; {
		status, known := etcdline.ReadRaftStatus(s.ID())
		if !known || len(status.Progress) == 0 {
			return nil
		}
		isInactive := func(m etcd.Member) bool { return m.ID != s.ID() && !status.Progress[uint64(m.ID)].RecentActive }
		if !slices.ContainsFunc(s.Members().Voters(), isInactive) || time.Since(start) > responseTime || !s.sleep(ctx, responseTime/10) {
			return status.Progress
		}
	}
}

// transferToLongestConnected lets etcd choose the successor, which is the voter that has been connected the longest.
func (s *Server) transferToLongestConnected(ctx context.Context) error {
	done := make(chan error, 1)
	go func() { done <- etcdline.TransferLeadership(s.Server) }()
	select {
	case err := <-done:
		return err
	case <-ctx.Done():
		return fmt.Errorf("move leadership: %w", ctx.Err())
	}
}

// bestSuccessor chooses among the active voters in replicating state. It prefers the longest log, then the lowest ID
// so that the choice is stable. It returns zero if no voter qualifies.
func bestSuccessor(self uint64, progress raftProgress) uint64 {
	var best uint64
	for id, p := range progress {
		if id == self || p.IsLearner || !p.RecentActive || p.State != etcdline.Replicating {
			continue
		}
		if best == 0 || p.Match > progress[best].Match || (p.Match == progress[best].Match && id < best) {
			best = id
		}
	}
	return best
}
