package act

import (
	"context"
	"errors"
	"slices"

	"github.com/quorate/quorate/internal/operator/plan/action"
)

// maxRolledBack is the maximum length of status.record.rolledBack that the API server accepts.
const maxRolledBack = 8

// recordSupersession marks the old volumes. Each agent rejects the write if its record has changed since the observation.
func (a *Actor) recordSupersession(ctx context.Context, s *Scope, step action.RecordSupersession) error {
	if !isEpochSwitchPending(s.Cluster) {
		return errors.New("no restore supersedes the volumes")
	}
	return a.writeProvenance(ctx, s, step.Writes)
}

func (a *Actor) liftSupersession(ctx context.Context, s *Scope, step action.LiftSupersession) error {
	return a.writeProvenance(ctx, s, step.Writes)
}

func (a *Actor) recordUnneededRestores(ctx context.Context, s *Scope, step action.RecordUnneededRestores) error {
	return a.writeProvenance(ctx, s, step.Writes)
}

// withRolledBack adds a restore to status.record.rolledBack. Earlier ones stay, because a member may have been down since.
func withRolledBack(uids []string, uid string) []string {
	uids = append(withoutRolledBack(uids, uid), uid)
	return uids[max(0, len(uids)-maxRolledBack):]
}

// withoutRolledBack removes a restore that begins again, as after a move has interrupted it.
func withoutRolledBack(uids []string, uid string) []string {
	return slices.DeleteFunc(uids, func(other string) bool { return other == uid })
}
