package observe

import (
	"context"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/plan"
)

// skippedRestore finds a cluster that was to begin with a backup, and has had no bootstrap and no restore of its own.
func (o *Observer) skippedRestore(ctx context.Context, c *v1alpha1.EtcdCluster, s *Sight) error {
	wanted, status := c.Spec.Bootstrap, c.Status
	if wanted == nil || wanted.Restore == nil || status.Bootstrap != nil || status.Restore != nil {
		return nil
	}
	s.Observation.SkippedRestore = &plan.SkippedRestore{}
	if wanted.Restore.BackupName == "" {
		return nil
	}
	b := &v1alpha1.EtcdBackup{}
	_, err := read(ctx, o.Cached, v1alpha1.KindEtcdBackup, c.Namespace, wanted.Restore.BackupName, b)
	if done := b.Status.CompletedAt; done != nil && !c.CreationTimestamp.Before(done) { // a later one only has the same name
		s.Observation.SkippedRestore.SHA256 = b.Status.SHA256
	}
	return err
}
