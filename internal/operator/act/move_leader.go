package act

import (
	"context"
	"fmt"

	"github.com/quorate/quorate/internal/operator/plan/action"
)

// moveLeader hands leadership to another voter that runs.
func (a *Actor) moveLeader(ctx context.Context, s *Scope, step action.MoveLeader) error {
	_, members, err := a.listed(ctx, s, step.From, step.FromID)
	if err != nil {
		return err
	}
	to, err := entryOf(s, members, step.To, step.ToID)
	if err != nil {
		return err
	}
	if to.IsLearner || !to.Started() {
		return fmt.Errorf("%s is no voter that has started", step.To)
	}
	return retryable(s.Etcd.MoveLeader(ctx, step.FromID, step.ToID))
}
