package act

import (
	"context"
	"fmt"

	"github.com/quorate/quorate/internal/operator/plan"
)

// moveLeader hands leadership to another voter that runs.
func (a *Actor) moveLeader(ctx context.Context, s *Scope, action plan.MoveLeader) error {
	_, members, err := a.listed(ctx, s, action.From, action.FromID)
	if err != nil {
		return err
	}
	to, err := entryOf(s, members, action.To, action.ToID)
	if err != nil {
		return err
	}
	if to.IsLearner || !to.Started() {
		return fmt.Errorf("%s is no voter that has started", action.To)
	}
	return retryable(s.Etcd.MoveLeader(ctx, action.FromID, action.ToID))
}
