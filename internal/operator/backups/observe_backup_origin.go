package backups

import (
	"context"
	"slices"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/backup/storeref"
	"github.com/quorate/quorate/internal/operator/backups/backupplan"
	"github.com/quorate/quorate/internal/operator/backups/scheduleplan"
	"github.com/quorate/quorate/internal/operator/backups/timetable"
	"github.com/quorate/quorate/internal/operator/observe"
	"github.com/quorate/quorate/internal/operator/resource"
)

// clusterRestoreDelay is how long an inherited backup waits for its EtcdCluster. Velero restores EtcdBackups first.
const clusterRestoreDelay = 30 * time.Second

// observeBackupOrigin records in res whether a backup is inherited, or belongs to a scheduled run.
func (o Observer) observeBackupOrigin(ctx context.Context, b *v1alpha1.EtcdBackup, res *BackupResult) error {
	obs := &res.Observation
	if ref, ok := resource.InheritedBackup(b); ok {
		_, job, err := o.ObserveJob(ctx, b, resource.FindJobName(b.Name))
		obs.Inherited = &backupplan.Inherited{
			Reference: ref, FindJob: job, Adopted: isAdopted(b),
			AwaitsCluster: res.uid == "" && o.Now().Sub(b.CreationTimestamp.Time) < clusterRestoreDelay,
		}
		return err
	}
	name, s := b.Labels[v1alpha1.LabelSchedule], &v1alpha1.EtcdBackupSchedule{}
	slot, ok := timetable.SlotOf(name, b.Name)
	if !ok {
		return nil
	}
	_, err := observe.GetIfExists(ctx, o.Cached, v1alpha1.KindEtcdBackupSchedule, b.Namespace, name, s)
	obs.Schedule, obs.TooLate = name, o.Now().Sub(slot) > scheduleplan.MaxStartDelay+durationOrDefault(s.Spec.Jitter, 0)
	return err
}

// isAdopted reports whether a user has allowed the deletion of an inherited backup's data. Quorate cannot decide that,
// because a restored namespace looks the same whether or not the original still runs.
func isAdopted(b *v1alpha1.EtcdBackup) bool {
	return b.UID != "" && b.Annotations[v1alpha1.AnnotationAdopted] == string(b.UID) && resource.IsAdoptable(b)
}

// isOtherLineage reports whether a timeline is known to be unrelated to the cluster's: it has another lineage, and no
// restore has replaced it. c may be nil.
func isOtherLineage(c *v1alpha1.EtcdCluster, lineage, timeline string) bool {
	own := currentTimeline(c)
	return own != nil && own.Lineage != lineage && !slices.Contains(own.Replaced, timeline)
}

// currentTimeline returns the timeline that the cluster serves, or nil if that is unknown. c may be nil.
func currentTimeline(c *v1alpha1.EtcdCluster) *v1alpha1.Timeline {
	if c == nil || c.Status.Timeline == nil || c.Status.Timeline.ID != c.Status.ClusterID {
		return nil
	}
	return c.Status.Timeline
}

// mayBeOtherLineage reports whether a complete backup is not known to belong to the cluster's history. c may be nil.
func mayBeOtherLineage(b *v1alpha1.EtcdBackup, c *v1alpha1.EtcdCluster) bool {
	t := b.Status.Timeline
	return t != nil && (currentTimeline(c) == nil || isOtherLineage(c, t.Lineage, t.ID))
}

// findFormerLineages returns the lineages in the schedule's store that the cluster does not continue, unless the user
// has acknowledged them, or has excluded them from the bootstrap. c may be nil.
func findFormerLineages(s *v1alpha1.EtcdBackupSchedule, c *v1alpha1.EtcdCluster, stored []v1alpha1.StoredCluster) (former []scheduleplan.Lineage) {
	excluded := storeref.ListExcluded(c)
	for _, l := range stored {
		isForeign := l.Relation != "" || isOtherLineage(c, l.ID, l.Timeline)
		if isForeign && !slices.Contains(s.Spec.AcknowledgedClusterIDs, l.ID) && !slices.Contains(excluded, l.Timeline) {
			former = append(former, scheduleplan.Lineage{
				ID: l.ID, LastBackup: ptr.Deref(l.LastBackupTime, metav1.Time{}).Time,
				Descendant: l.Relation == string(backupformat.Descendant), Skipped: l.Relation == string(backupformat.Skipped),
			})
		}
	}
	return former
}

// isUnconfirmed reports whether b is inherited, and its data has not been found in the store.
func isUnconfirmed(b *v1alpha1.EtcdBackup) bool {
	_, inherited := resource.InheritedBackup(b)
	return inherited && b.Status.StartTime == nil
}
