package act

import (
	"cmp"
	"context"
	"errors"
	"fmt"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/operator/plan/action"
	"github.com/quorate/quorate/internal/operator/resource"
)

// maxTargetLength is the maximum length of status.record.intent.target that the API server accepts.
const maxTargetLength = 317

// errNotOwner means that status.operator now names another operator.
var errNotOwner = errors.New("another operator manages this cluster")

// recordIntent writes the intent and the changes of mutate to the status in one patch. The patch carries the observed
// resourceVersion, so of two operators with the same observation only one proceeds.
func (a *Actor) recordIntent(ctx context.Context, s *Scope, step action.Action, mutate func(*v1alpha1.EtcdClusterStatus)) error {
	if s.Cluster.Status.Operator != a.Self {
		return errNotOwner
	}
	return a.writeIntent(ctx, s, step, mutate)
}

// writeIntent is recordIntent without the check that this operator manages the cluster.
func (a *Actor) writeIntent(ctx context.Context, s *Scope, step action.Action, mutate func(*v1alpha1.EtcdClusterStatus)) error {
	base := s.Cluster.DeepCopy()
	next := s.Cluster.DeepCopy()
	mutate(&next.Status)
	if len(resource.VolumeOwnerRefs(base)) > 0 {
		next.Status.Record.VolumesOwned = true // Set before any action can add an owner reference. Only retain clears it.
	}
	next.Status.Record.Intent = nextIntent(base.Status.Record.Intent, step)
	if err := a.PatchStatus(ctx, base, next); err != nil {
		return fmt.Errorf("record the intent: %w", err)
	}
	*s.Cluster = *next
	return nil
}

// nextIntent returns the intent that follows last, which may be nil.
func nextIntent(last *v1alpha1.Intent, step action.Action) *v1alpha1.Intent {
	description := action.Describe(step)
	next := &v1alpha1.Intent{Number: 1, Action: description.Name, Target: intentTarget(step)}
	if last == nil {
		return next
	}

	next.Number = last.Number + 1
	if description.ContinuesIntent {
		next.Action, next.Target = last.Action, last.Target
	}
	return next
}

func intentTarget(step action.Action) string {
	text := action.Describe(step).Target
	return text[:min(len(text), maxTargetLength)]
}

// acquireOwnership records this operator in status.operator. It also records the restart requests that a new
// EtcdCluster comes with, which would afterwards count as new.
func (a *Actor) acquireOwnership(ctx context.Context, s *Scope, step action.AcquireOwnership) error {
	return a.writeIntent(ctx, s, step, func(status *v1alpha1.EtcdClusterStatus) {
		status.Operator, status.Record.Restart = a.Self, cmp.Or(s.RestartRecord, status.Record.Restart)
	})
}
