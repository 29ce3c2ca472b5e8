package act

import (
	"context"
	"errors"

	"github.com/quorate/quorate/internal/operator/plan/action"
	"github.com/quorate/quorate/internal/operator/resource"
)

// askStore replaces the Job in one step, because the new one takes over the history of failures from the old one.
func (a *Actor) askStore(ctx context.Context, s *Scope, _ action.AskStore) error {
	if s.NextWitness == nil {
		return errors.New("the store to ask is unknown")
	}

	if err := a.deleteWitnessJob(ctx, s, action.DeleteWitnessJob{}); err != nil {
		return err
	}
	return a.CreateJob(ctx, resource.WitnessJob(s.Cluster, *s.NextWitness, a.JobInputs(s.Cluster)))
}

func (a *Actor) deleteWitnessJob(ctx context.Context, s *Scope, _ action.DeleteWitnessJob) error {
	if s.WitnessJob == nil {
		return nil
	}
	return a.DeleteJob(ctx, s.WitnessJob)
}
