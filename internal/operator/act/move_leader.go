package act

import (
	"context"
	"fmt"

	"github.com/quorate/quorate/internal/operator/plan/action"
)

// moveLeader transfers leadership to another voter that has started.
func (a *Actor) moveLeader(ctx context.Context, s *Scope, step action.MoveLeader) error {
	_, members, err := a.fetchMember(ctx, s, step.From, step.FromID)
	if err != nil {
		return err
	}
	transferee, err := findMember(s, members, step.To, step.ToID)
	if err != nil {
		return err
	}
	if transferee.IsLearner || !transferee.Started() {
		return fmt.Errorf("%s is no voter that has started", step.To)
	}
	return wrapEtcdError(s.Etcd.MoveLeader(ctx, step.FromID, step.ToID))
}
