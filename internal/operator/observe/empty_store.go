package observe

import (
	"context"
	"path"
	"strings"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/backup/backuppod"
	"github.com/quorate/quorate/internal/backup/orphans"
	"github.com/quorate/quorate/internal/backup/storeref"
	"github.com/quorate/quorate/internal/operator/plan/state"
	"github.com/quorate/quorate/internal/operator/resource"
)

// observeEmptyStore describes a store that has no backup of a new cluster. reported is what the Job has found under the cluster's
// name in other namespaces.
func (o *Observer) observeEmptyStore(
	ctx context.Context, c *v1alpha1.EtcdCluster, from *resource.RestoreFrom, reported backupformat.LookAlikes,
) (*state.EmptyStore, error) {
	found, err := orphans.Find(ctx, o.Cached, o.Live, reported)
	if err != nil {
		return nil, err
	}

	empty := &state.EmptyStore{
		StoreName: storeref.OfBootstrap(c), Directory: strings.TrimSuffix(from.Store.URL, "/") + "/" + path.Clean(from.Dir()),
		Orphans: found.Describe(), HasOthers: found.HasOthers, Incomplete: reported.Incomplete,
	}
	if len(found.Orphans) > 0 {
		empty.RecoverAdvice = backuppod.AdviseOnOrphan(c, found.Orphans[0])
		return empty, nil
	}

	var siblings backupformat.LookAlikes
	for _, name := range reported.Siblings {
		siblings.Accepted = append(siblings.Accepted, backupformat.LookAlike{Namespace: from.Namespace, Cluster: name})
	}
	gone, err := orphans.Find(ctx, o.Cached, o.Live, siblings)
	for _, sibling := range gone.Orphans {
		empty.FormerSiblings = append(empty.FormerSiblings, sibling.String())
	}
	if len(gone.Orphans) > 0 {
		empty.RecoverAdvice = backuppod.AdviseOnOrphan(c, gone.Orphans[0])
	}
	return empty, err
}

// desiredEmptyStart returns what allows a new cluster to start without a backup.
func desiredEmptyStart(c *v1alpha1.EtcdCluster) state.EmptyStart {
	_, isAnnotated := c.Annotations[v1alpha1.AnnotationStartEmpty]
	return state.EmptyStart{
		UID:               string(c.UID),
		IsAllowedBySpec:   c.Spec.Bootstrap != nil && c.Spec.Bootstrap.IfNoBackup.AllowsEmptyStart(),
		HasConsent:        c.HasConsentToStartEmpty(),
		HasForeignConsent: isAnnotated && !c.HasConsentToStartEmpty(),
	}
}
