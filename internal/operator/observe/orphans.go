package observe

import (
	"context"
	"slices"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/backup/backuppod"
	"github.com/quorate/quorate/internal/backup/orphans"
	"github.com/quorate/quorate/internal/backup/storeref"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// observeLookAlikes judges what the Job of a bootstrap has found under the cluster's name in other namespaces of the store.
func (o *Observer) observeLookAlikes(ctx context.Context, c *v1alpha1.EtcdCluster, reported backupformat.LookAlikes) (state.LookAlikes, error) {
	found, err := orphans.Find(ctx, o.Cached, o.Live, reported)
	if err != nil {
		return state.LookAlikes{}, err
	}

	out := state.LookAlikes{StoreName: storeref.OfBootstrap(c), Orphans: found.Describe(), HasOthers: found.HasOthers, Incomplete: reported.Incomplete}
	if len(found.Orphans) > 0 {
		out.RecoverAdvice = backuppod.AdviseOnOrphan(c, found.Orphans[0])
	}
	return out, nil
}

// adviseOnOrphans adds to the failure of a bootstrap without a backup how to continue with the data of an orphan, if there is one.
func (o *Observer) adviseOnOrphans(ctx context.Context, c *v1alpha1.EtcdCluster, reported []backupformat.LookAlike, src *state.BackupSource) error {
	found, err := o.observeLookAlikes(ctx, c, backupformat.LookAlikes{Accepted: reported})
	if found.Orphans != "" {
		src.Failure += ". The store has backups with this name whose cluster does not exist: " + found.Orphans
		src.Advice = slices.Concat([]advice.Advice{found.RecoverAdvice}, src.Advice)
	}
	return err
}
