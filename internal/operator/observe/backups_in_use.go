package observe

import (
	"cmp"
	"context"
	"fmt"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/operator/backupplan"
	"github.com/quorate/quorate/internal/operator/backupplan/retention"
)

// pendingRestore is a restore that has not ended, in place or into a new cluster.
type pendingRestore struct {
	by            client.Object
	kind, cluster string
	from          *v1alpha1.RestoreSource
	dryRun        bool
}

func (o *Observer) pendingRestores(ctx context.Context, namespace string) ([]pendingRestore, error) {
	var all []pendingRestore
	restores, clusters := &v1alpha1.EtcdRestoreList{}, &v1alpha1.EtcdClusterList{}
	if err := o.Cached.List(ctx, restores, client.InNamespace(namespace)); err != nil {
		return nil, fmt.Errorf("list EtcdRestores: %w", err)
	}
	for i := range restores.Items {
		if r := &restores.Items[i]; !ended(r) && r.Spec.Backup != nil {
			all = append(all, pendingRestore{r, v1alpha1.KindEtcdRestore, r.Spec.ClusterName, r.Spec.Backup, r.Spec.DryRun})
		}
	}
	if err := o.Cached.List(ctx, clusters, client.InNamespace(namespace)); err != nil {
		return nil, fmt.Errorf("list EtcdClusters: %w", err)
	}
	for i := range clusters.Items {
		if c := &clusters.Items[i]; mayNeedItsBackup(c) {
			all = append(all, pendingRestore{c, v1alpha1.KindEtcdCluster, c.Name, c.Spec.Bootstrap.Restore, false})
		}
	}
	return all, nil
}

// mayNeedItsBackup reports whether the backup in spec.bootstrap.restore may still be restored. On old volumes only Ready
// shows that it was not skipped: any other reason can hide RestoreSkipped, and members that do not run prove nothing.
func mayNeedItsBackup(c *v1alpha1.EtcdCluster) bool {
	return beginsWithBackup(c) && (c.Status.ClusterID == "" || madeNoData(c) && !meta.IsStatusConditionTrue(c.Status.Conditions, v1alpha1.ConditionReady))
}

// wanted names the EtcdBackups that somebody is about to restore. Retention keeps them.
func (o *Observer) wanted(ctx context.Context, namespace string, backups map[string]*v1alpha1.EtcdBackup) (names []string, _ error) {
	pending, err := o.pendingRestores(ctx, namespace)
	for _, r := range pending {
		names = append(names, r.meant(backups)...)
	}
	return names, err
}

// neededBy names a restore that the deletion of a backup's data waits for; empty for none.
func (o *Observer) neededBy(ctx context.Context, b *v1alpha1.EtcdBackup) (by string, _ error) {
	pending, err := o.pendingRestores(ctx, b.Namespace)
	for _, r := range pending {
		if !r.dryRun && r.mayRead(b) {
			by = max(by, fmt.Sprintf("%s %q", r.kind, r.by.GetName())) // the same answer each time: it goes into a status
		}
	}
	return by, err
}

// deletionWaits reports whether the data of a backup is kept for a restore, although it is to be deleted.
func deletionWaits(b *v1alpha1.EtcdBackup) bool {
	c := meta.FindStatusCondition(b.Status.Conditions, v1alpha1.ConditionDataDeleted)
	return c != nil && c.Reason == string(backupplan.ReasonInUse)
}

// mayRead reports whether a restore can come to read a backup. In a store only its Job finds out which one it reads.
func (r pendingRestore) mayRead(b *v1alpha1.EtcdBackup) bool {
	switch from := r.from; {
	case from.Store == nil:
		return from.BackupName == b.Name
	case strings.TrimSuffix(b.Spec.Store.URL, "/") != strings.TrimSuffix(from.Store.URL, "/"):
		return false
	case from.File != "":
		return strings.Contains(from.File, b.Name)
	default:
		return cmp.Or(from.ClusterNamespace, b.Namespace) == b.Namespace && cmp.Or(from.ClusterName, r.cluster) == b.Spec.ClusterName
	}
}

// meant names the backups that a restore most likely reads. From a store that is the newest until its time, or
// until it was applied. Only the manifest says when exactly a backup was read: so it is the last one that had begun by
// then, or the last one that was complete.
func (r pendingRestore) meant(backups map[string]*v1alpha1.EtcdBackup) []string {
	if r.from.Store == nil {
		return []string{r.from.BackupName}
	}
	until, err := time.Parse(time.RFC3339, r.from.At)
	if err != nil {
		until = r.by.GetCreationTimestamp().Time
	}
	var begun, complete lastUntil
	for _, b := range backups {
		if r.mayRead(b) && oneOf(b, until).State == retention.Complete {
			begun.consider(b.Name, b.Status.StartedAt, until)
			complete.consider(b.Name, b.Status.CompletedAt, until)
		}
	}
	return []string{begun.name, complete.name}
}

// lastUntil is the last backup until a time; of one moment, the last by name.
type lastUntil struct {
	name string
	at   time.Time
}

func (l *lastUntil) consider(name string, at *metav1.Time, until time.Time) {
	if at != nil && !at.After(until) && cmp.Or(at.Compare(l.at), cmp.Compare(name, l.name)) > 0 {
		*l = lastUntil{name, at.Time}
	}
}
