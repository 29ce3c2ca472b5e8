package observe

import (
	"context"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

func beginsWithBackup(c *v1alpha1.EtcdCluster) bool {
	return c.Spec.Bootstrap != nil && c.Spec.Bootstrap.Restore != nil
}

// madeNoData reports whether the EtcdCluster has had no bootstrap and no restore of its own.
func madeNoData(c *v1alpha1.EtcdCluster) bool {
	return c.Status.Bootstrap == nil && c.Status.Restore == nil
}

// skippedRestore finds a cluster that was to begin with a backup, and has not.
func (o *Observer) skippedRestore(ctx context.Context, c *v1alpha1.EtcdCluster, s *Result) error {
	if !beginsWithBackup(c) || !madeNoData(c) {
		return nil
	}
	wanted := c.Spec.Bootstrap
	s.Observation.SkippedRestore = &state.SkippedRestore{}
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
