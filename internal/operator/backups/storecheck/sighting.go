package storecheck

import (
	"k8s.io/apimachinery/pkg/api/meta"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/operator/observe"
)

// NextAfterSighting decides to mark an EtcdBackup whose recorded state contradicts what a restore has found. s may be nil.
// A Job that is older than that state does not count: the data may have been copied back since, or the name reused.
func NextAfterSighting(s *observe.BackupSighting) Decision {
	if s == nil {
		return Decision{}
	}

	conditions := s.Backup.Status.Conditions
	recorded := meta.FindStatusCondition(conditions, v1alpha1.ConditionAvailable)
	isOutdated := s.StartedAt.Before(s.Backup.CreationTimestamp.Time) || recorded != nil && s.StartedAt.Before(recorded.LastTransitionTime.Time)
	countsAsInStore := !meta.IsStatusConditionFalse(conditions, v1alpha1.ConditionAvailable)
	switch {
	case isOutdated, s.InStore == countsAsInStore:
		return Decision{}
	case s.InStore:
		return markInStore(s.Backup.Name)
	default:
		return markMissing(s.Backup.Name)
	}
}
