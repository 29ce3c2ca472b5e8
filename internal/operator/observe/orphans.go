package observe

import (
	"context"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/backup/backuppod"
	"github.com/quorate/quorate/internal/backup/orphans"
	"github.com/quorate/quorate/internal/backup/storeref"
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
