package act

import (
	"context"

	"github.com/quorate/quorate/api/v1alpha1"
)

// recordedRevision is a revision that the cluster has reached, by its status alone.
func recordedRevision(status v1alpha1.EtcdClusterStatus) int64 {
	last := status.RevisionFloor
	if r := status.Restore; r != nil {
		last = max(last, r.LastRevision, r.Revision)
	}
	if b := status.Bootstrap; b != nil && b.Restore != nil {
		last = max(last, b.Restore.BumpRevisions)
	}
	return last
}

// lastRevision asks all agents. One that does not answer is asked in vain: the bump
// of the restore is far larger than what one member has that others have not.
func (a *Actor) lastRevision(ctx context.Context, s *Scope) int64 {
	last := int64(0)
	for name := range s.Agents {
		if report, err := a.report(ctx, s, name); err == nil && report.Etcd != nil {
			last = max(last, report.Etcd.Revision)
		}
	}
	return last
}
