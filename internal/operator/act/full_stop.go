package act

import (
	"context"
	"maps"
	"slices"
	"time"

	"github.com/quorate/quorate/internal/lib/bounds"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/member/memberclient"
	"github.com/quorate/quorate/internal/operator/plan/action"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// fullStopValidity is the time for the StatefulSet controller and the kubelets to stop the pods.
const fullStopValidity = 15 * time.Second

// announceFullStop tells the agents that all members stop within validity, or withdraws that with 0. Errors are ignored, because
// a member that misses the announcement only stops more slowly, and one that misses the withdrawal lets it expire.
func (a *Actor) announceFullStop(ctx context.Context, s *Scope, validity time.Duration) {
	ctx, cancel := context.WithTimeout(ctx, bounds.AgentReadTimeout)
	defer cancel()
	_ = a.forEachAgent(s, slices.Collect(maps.Keys(s.Agents)), func(c *memberclient.Client, _ etcd.MemberName) error {
		_, err := c.AnnounceFullStop(ctx, memberapi.FullStopRequest{ValidForMillis: validity.Milliseconds()})
		return err
	})
}

func (a *Actor) stopWrites(ctx context.Context, s *Scope, step action.StopWrites) error {
	return a.sendWriteStop(ctx, s, step.Members, state.WriteStopSeconds*time.Second)
}

func (a *Actor) resumeWrites(ctx context.Context, s *Scope, step action.ResumeWrites) error {
	a.announceFullStop(ctx, s, 0)
	return a.sendWriteStop(ctx, s, step.Members, 0)
}

// sendWriteStop returns ErrNotYet for any failure, because a member that refuses has just stopped etcd.
func (a *Actor) sendWriteStop(ctx context.Context, s *Scope, members []etcd.MemberName, validity time.Duration) error {
	err := a.forEachAgent(s, members, func(c *memberclient.Client, _ etcd.MemberName) error {
		_, err := c.StopWrites(ctx, memberapi.StopWritesRequest{ValidForMillis: validity.Milliseconds()})
		return err
	})
	if err != nil {
		return NotYetf("%w", err)
	}
	return nil
}
