package scope

import (
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/backup/storeref"
	"github.com/quorate/quorate/internal/operator/backups/health"
)

// CurrentTimeline returns the timeline that the cluster serves, or nil if that is unknown. c may be nil.
func CurrentTimeline(c *v1alpha1.EtcdCluster) *v1alpha1.Timeline {
	if c == nil || c.Status.Timeline == nil || c.Status.Timeline.ID != c.Status.ClusterID {
		return nil
	}
	return c.Status.Timeline
}

// isOtherLineage reports whether a timeline is known to be unrelated to the cluster's: it has another lineage, and no
// restore has replaced it. c may be nil.
func isOtherLineage(c *v1alpha1.EtcdCluster, lineage, timeline string) bool {
	own := CurrentTimeline(c)
	return own != nil && own.Lineage != lineage && !slices.Contains(own.Replaced, timeline)
}

// mayBeOtherLineage reports whether a complete backup is not known to belong to the cluster's history. c may be nil.
func mayBeOtherLineage(b *v1alpha1.EtcdBackup, c *v1alpha1.EtcdCluster) bool {
	t := b.Status.Timeline
	return t != nil && (CurrentTimeline(c) == nil || isOtherLineage(c, t.Lineage, t.ID))
}

// FindFormerLineages returns the lineages in the schedule's store that the cluster does not continue, unless the user
// has acknowledged them, or has excluded them from the bootstrap. c may be nil.
func FindFormerLineages(s *v1alpha1.EtcdBackupSchedule, c *v1alpha1.EtcdCluster, stored []v1alpha1.StoredCluster) (former []health.Lineage) {
	excluded := storeref.ListExcluded(c)
	for _, l := range stored {
		isForeign := l.Relation != "" || isOtherLineage(c, l.ID, l.Timeline)
		if isForeign && !slices.Contains(s.Spec.AcknowledgedClusterIDs, l.ID) && !slices.Contains(excluded, l.Timeline) {
			former = append(former, health.Lineage{
				ID: l.ID, LastBackup: ptr.Deref(l.LastBackupTime, metav1.Time{}).Time,
				Descendant: l.Relation == string(backupformat.Descendant), Skipped: l.Relation == string(backupformat.Skipped),
			})
		}
	}
	return former
}

// IsBackupOfCluster reports whether a backup belongs to this cluster rather than to an earlier one with the same name.
// An incomplete backup has no cluster ID yet, so its creation time decides.
func IsBackupOfCluster(b *v1alpha1.EtcdBackup, c *v1alpha1.EtcdCluster) bool {
	switch {
	case isUnconfirmed(b):
		return false
	case c == nil:
		return true
	case b.Status.ClusterID != "":
		return b.Status.ClusterID == c.Status.ClusterID
	default:
		return !b.CreationTimestamp.Before(&c.CreationTimestamp)
	}
}
