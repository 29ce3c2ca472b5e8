package act

import (
	"context"
	"errors"
	"fmt"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/operator/plan/action"
	"github.com/quorate/quorate/internal/operator/resource"
)

// maxTarget is what the API server accepts as an intent's target.
const maxTarget = 317

// errNotOwner: another operator recorded itself on the object meanwhile.
var errNotOwner = errors.New("another operator manages this cluster")

// record writes an intent together with what it changes in the record itself. The write carries the
// observed resourceVersion, so of two operators with the same view only one goes on.
func (a *Actor) record(ctx context.Context, s *Scope, step action.Action, change func(*v1alpha1.EtcdClusterStatus)) error {
	if s.Cluster.Status.Operator != a.Self {
		return errNotOwner
	}
	return a.write(ctx, s, step, change)
}

func (a *Actor) write(ctx context.Context, s *Scope, step action.Action, change func(*v1alpha1.EtcdClusterStatus)) error {
	base := s.Cluster.DeepCopy()
	next := s.Cluster.DeepCopy()
	change(&next.Status)
	if len(resource.RetainedOwners(base)) > 0 {
		next.Status.VolumesOwned = true // before any action can make it so; only retain takes it back
	}
	next.Status.Intent = &v1alpha1.Intent{Number: 1, Action: action.Describe(step).Name, Target: target(step)}
	if last := base.Status.Intent; last != nil {
		next.Status.Intent.Number = last.Number + 1
	}
	if err := a.patchStatus(ctx, base, next); err != nil {
		return fmt.Errorf("record the intent: %w", err)
	}
	*s.Cluster = *next
	return nil
}

func target(step action.Action) string {
	text := action.Describe(step).Target
	return text[:min(len(text), maxTarget)]
}

// acquireOwnership records this operator on the cluster.
func (a *Actor) acquireOwnership(ctx context.Context, s *Scope, step action.AcquireOwnership) error {
	return a.write(ctx, s, step, func(status *v1alpha1.EtcdClusterStatus) { status.Operator = a.Self })
}
