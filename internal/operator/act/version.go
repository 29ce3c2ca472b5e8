package act

import (
	"context"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/operator/plan/action"
)

// recordVersion writes status.record.version.
func (a *Actor) recordVersion(ctx context.Context, s *Scope, step action.RecordVersion) error {
	return a.recordIntent(ctx, s, step, func(status *v1alpha1.EtcdClusterStatus) { status.Record.Version = step.Version })
}
