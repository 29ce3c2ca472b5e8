package scope

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/backup/retention"
	"github.com/quorate/quorate/internal/backup/storeref"
	"github.com/quorate/quorate/internal/operator/objectcache"
	"github.com/quorate/quorate/internal/operator/observe"
	"github.com/quorate/quorate/internal/operator/resource"
)

// PendingRestore is an unfinished restore, either in place or into a new cluster.
type PendingRestore struct {
	requester     client.Object
	kind, cluster string
	source        *v1alpha1.BackupSelector
	dryRun        bool
	// storeURL is the URL of the store that source names or inherits. It is empty if that store does not exist.
	storeURL string
}

// ListPendingRestores returns the unfinished restores of a namespace.
func ListPendingRestores(ctx context.Context, o *observe.Observer, namespace string) ([]PendingRestore, error) {
	var pending []PendingRestore
	restores, clusters := &v1alpha1.EtcdRestoreList{}, &v1alpha1.EtcdClusterList{}
	if err := o.Cached.List(ctx, restores, client.InNamespace(namespace), objectcache.NotCompleted(), client.UnsafeDisableDeepCopy); err != nil {
		return nil, fmt.Errorf("list EtcdRestores: %w", err)
	}
	for i := range restores.Items {
		if r := &restores.Items[i]; !r.IsFinished() && r.Spec.Backup != nil {
			pending = append(pending, PendingRestore{r, v1alpha1.KindEtcdRestore, r.Spec.ClusterName, r.Spec.Backup, r.Spec.DryRun, ""})
		}
	}
	if err := o.Cached.List(ctx, clusters, client.InNamespace(namespace), objectcache.NotFormed(), client.UnsafeDisableDeepCopy); err != nil {
		return nil, fmt.Errorf("list EtcdClusters: %w", err)
	}
	for i := range clusters.Items {
		if c := &clusters.Items[i]; resource.AwaitsBootstrapBackup(c) {
			pending = append(pending, PendingRestore{c, v1alpha1.KindEtcdCluster, c.Name, c.Spec.Bootstrap.Restore, false, ""})
		}
	}
	for i, r := range pending {
		c, err := getCluster(ctx, o, namespace, r.cluster)
		if err != nil {
			return nil, err
		}
		store, _, err := o.GetStore(ctx, namespace, storeref.OfSource(r.source, c))
		if err != nil {
			return nil, err
		}
		pending[i].storeURL = storeref.URL(store)
	}
	return pending, nil
}

// ListBackupsInUse returns the names of the schedule's backups that a pending restore is about to read, or that a disaster recovery needs.
func (sc *Scope) ListBackupsInUse(ctx context.Context, o *observe.Observer) ([]string, error) {
	pending, err := ListPendingRestores(ctx, o, sc.Schedule.Namespace)
	if err != nil {
		return nil, err
	}
	names, err := sc.listRecoveryBackups(ctx, o)
	for _, r := range pending {
		names = append(names, r.likelyBackups(sc.Backups)...)
	}
	return names, err
}

// FindDependentRestore returns the kind and name of a restore that must finish before the backup's data is deleted, or "".
func FindDependentRestore(ctx context.Context, o *observe.Observer, b *v1alpha1.EtcdBackup) (restore string, _ error) {
	pending, err := ListPendingRestores(ctx, o, b.Namespace)
	for _, r := range pending {
		if !r.dryRun && r.MayRead(b) {
			restore = max(restore, fmt.Sprintf("%s %q", r.kind, r.requester.GetName())) // The name is written to a status, so the choice must be deterministic.
		}
	}
	return restore, err
}

// MayRead reports whether the restore might read the backup. If the restore names a store, the backup is not known
// until the Job selects it.
func (r PendingRestore) MayRead(b *v1alpha1.EtcdBackup) bool {
	switch from := r.source; {
	case from.BackupName != "":
		return from.BackupName == b.Name
	case from.ClaimName == "" && r.storeURL != b.Status.StoreURL:
		return false
	case from.StoredName != "":
		return from.StoredName == resource.BackupName(b).Base()
	case from.File != "":
		return strings.Contains(from.File, b.Name)
	default:
		return cmp.Or(from.ClusterNamespace, b.Namespace) == b.Namespace && cmp.Or(from.ClusterName, r.cluster) == b.Spec.SourceName()
	}
}

// likelyBackups returns the names of the backups that the restore most likely reads. From a store, it reads the newest
// backup up to the requested time, or else up to its own creation. Only the manifest has the exact snapshot time, so
// there are two candidates: the last backup that had started by then, and the last that had completed.
func (r PendingRestore) likelyBackups(backups map[string]*v1alpha1.EtcdBackup) []string {
	if r.source.BackupName != "" {
		return []string{r.source.BackupName}
	}
	cutoff, err := time.Parse(time.RFC3339, r.source.At)
	if err != nil {
		cutoff = r.requester.GetCreationTimestamp().Time
	}
	if r.source.Revision != 0 {
		return r.likelyBases(backups)
	}
	var lastStarted, lastCompleted latestBackup
	for _, b := range backups {
		if r.MayRead(b) && SummarizeBackup(b, cutoff).State == retention.Complete {
			lastStarted.updateIfLater(b.Name, b.Status.StartTime, cutoff)
			lastCompleted.updateIfLater(b.Name, b.Status.CompletionTime, cutoff)
		}
	}
	return []string{lastStarted.name, lastCompleted.name}
}

// likelyBases is likelyBackups for a restore of a revision. The revision in a status is a lower bound, so the newest backup up to the
// target may be beyond it. The restore then reads the one before.
func (r PendingRestore) likelyBases(backups map[string]*v1alpha1.EtcdBackup) []string {
	var names []string
	for name, b := range backups {
		if r.MayRead(b) && SummarizeBackup(b, time.Time{}).State == retention.Complete && b.Status.Revision <= r.source.Revision {
			names = append(names, name)
		}
	}
	slices.SortFunc(names, func(a, b string) int {
		return cmp.Or(cmp.Compare(backups[b].Status.Revision, backups[a].Status.Revision), cmp.Compare(b, a))
	})
	return names[:min(len(names), 2)]
}

// latestBackup tracks the latest backup up to a cutoff time. Of backups with the same timestamp, the greatest name wins.
type latestBackup struct {
	name      string
	timestamp time.Time
}

func (l *latestBackup) updateIfLater(name string, timestamp *metav1.Time, cutoff time.Time) {
	if timestamp != nil && !timestamp.After(cutoff) && cmp.Or(timestamp.Compare(l.timestamp), cmp.Compare(name, l.name)) > 0 {
		*l = latestBackup{name, timestamp.Time}
	}
}

// IsDrillOf reports whether the restore fills the temporary cluster of a schedule's drill.
func (r PendingRestore) IsDrillOf(s *v1alpha1.EtcdBackupSchedule) bool {
	return r.requester.GetLabels()[v1alpha1.LabelDrill] == s.Name
}
