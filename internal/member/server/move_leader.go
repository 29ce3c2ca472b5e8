package server

import (
	"context"
	"fmt"
	"time"

	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/member/etcdline"
)

// leaderTransferTimeout limits the transfer, because a shutdown must not wait for a quorum.
const leaderTransferTimeout = time.Second

// TransferLeadership moves the leadership from this member to the voter with the longest log. It returns the new
// leader, or zero if this member is not the leader, no voter qualifies, or etcd chose the successor.
func (s *Server) TransferLeadership(ctx context.Context) (etcd.MemberID, error) {
	self := uint64(s.ID())
	if s.Server.Lead() != self {
		return 0, nil
	}
	ctx, cancel := context.WithTimeout(ctx, leaderTransferTimeout)
	defer cancel()
	status, known := etcdline.ReadRaftStatus(s.ID())
	if !known || len(status.Progress) == 0 {
		return 0, s.transferToLongestConnected(ctx)
	}
	successor := bestSuccessor(self, status.Progress)
	if successor == 0 {
		return 0, nil
	}
	if err := s.Server.MoveLeader(ctx, self, successor); err != nil {
		return 0, fmt.Errorf("move leadership to %s: %w", etcd.MemberID(successor), err)
	}
	return etcd.MemberID(successor), nil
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
func bestSuccessor(self uint64, progress map[uint64]etcdline.RaftProgress) uint64 {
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
