package observe

import (
	"context"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

func bootstrapsFromBackup(c *v1alpha1.EtcdCluster) bool {
	return c.Spec.Bootstrap != nil && c.Spec.Bootstrap.Restore != nil
}

// hasCreatedNoData reports whether this EtcdCluster has performed neither a bootstrap nor a restore.
func hasCreatedNoData(c *v1alpha1.EtcdCluster) bool {
	return c.Status.Bootstrap == nil && c.Status.Restore == nil
}

// observeSkippedRestore sets res.Observation.SkippedRestore if the spec names a backup to bootstrap from, and it has
// not been restored.
func (o *Observer) observeSkippedRestore(ctx context.Context, c *v1alpha1.EtcdCluster, res *Result) error {
	if !bootstrapsFromBackup(c) || !hasCreatedNoData(c) {
		return nil
	}
	bootstrap := c.Spec.Bootstrap
	res.Observation.SkippedRestore = &state.SkippedRestore{}
	if bootstrap.Restore.BackupName == "" {
		return nil
	}
	b := &v1alpha1.EtcdBackup{}
	_, err := getIfExists(ctx, o.Cached, v1alpha1.KindEtcdBackup, c.Namespace, bootstrap.Restore.BackupName, b)
	// A backup that completed after the EtcdCluster was created cannot be the one that its spec refers to.
	if completedAt := b.Status.CompletedAt; completedAt != nil && !c.CreationTimestamp.Before(completedAt) {
		res.Observation.SkippedRestore.SHA256 = b.Status.SHA256
	}
	return err
}
