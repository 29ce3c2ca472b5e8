package catalog

import (
	"context"
	"fmt"
	"time"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/backup/backuppod"
	"github.com/quorate/quorate/internal/backup/orphans"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/plugin/storejob"
)

// predictWithoutBackup returns what the bootstrap of a cluster would do in a store that has no backup of it, as the end of a sentence.
func predictWithoutBackup(ctx context.Context, jobs *storejob.Jobs, s storejob.Settings, c *v1alpha1.EtcdCluster, timeout time.Duration) (string, error) {
	policy := c.Spec.Bootstrap.IfNoBackup
	if policy == v1alpha1.NoBackupStartEmptyWithoutAsking {
		return "would find no backup, and start empty.", nil
	}

	lookAlikes, err := jobs.FindLookAlikes(ctx, s, backuppod.SelectForBootstrap(c), timeout)
	if err != nil {
		return "", err
	}
	found, err := orphans.Find(ctx, nil, jobs.Session.Client, lookAlikes)

	switch {
	case err != nil:
		return "", err
	case len(found.Orphans) > 0:
		next := backuppod.AdviseOnOrphan(c, found.Orphans[0]).In(advice.Scope{Namespace: c.Namespace, Cluster: c.Name})
		cure := fmt.Sprintf("store has backups with this name whose cluster does not exist: %s. %s", found.Describe(), next.Text)
		if policy.AllowsEmptyStart() {
			cure += " An operator that may not read other namespaces would start empty instead."
		}
		return "would wait for a choice, because the " + cure, nil
	case !policy.AllowsEmptyStart():
		return "would find no backup, and ask whether to start empty.", nil
	case found.WasForbidden:
		return "may wait for a choice. The store has backups with this name in a namespace that you may not read. " +
			"It would start empty only if their cluster may still exist.", nil
	case found.HasOthers:
		return "would find no backup, and start empty. The backups with this name in other namespaces have other keys, or their cluster exists.", nil
	}
	return "would find no backup, and start empty.", nil
}
