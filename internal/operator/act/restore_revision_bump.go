package act

import (
	"context"

	"github.com/quorate/quorate/api/v1alpha1"
)

// recordedRevision returns the highest revision that the cluster has reached according to its status alone.
func recordedRevision(status v1alpha1.EtcdClusterStatus) int64 {
	highest := status.RevisionFloor
	if r := status.Restore; r != nil {
		highest = max(highest, r.LastRevision, r.Revision)
	}
	if b := status.Bootstrap; b != nil && b.Restore != nil {
		highest = max(highest, b.Restore.BumpRevisions)
	}
	return highest
}

// fetchHighestRevision returns the highest revision that any agent reports. Unreachable agents are ignored, because
// the restore's revision bump is far larger than the difference between members.
func (a *Actor) fetchHighestRevision(ctx context.Context, s *Scope) int64 {
	highest := int64(0)
	for name := range s.Agents {
		if report, err := a.fetchReport(ctx, s, name); err == nil && report.Etcd != nil {
			highest = max(highest, report.Etcd.Revision)
		}
	}
	return highest
}
