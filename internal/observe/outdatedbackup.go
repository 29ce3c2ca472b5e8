package observe

import (
	"slices"

	"k8s.io/apimachinery/pkg/api/equality"
	"k8s.io/apimachinery/pkg/api/meta"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/backup"
)

// ofSpec are the reasons why a backup does not begin whose cause may be its own spec.
var ofSpec = []backup.Reason{backup.ReasonSecretInvalid, backup.ReasonMembersVolume, backup.ReasonPodTrouble}

// outdatedBackup reports whether a backup cannot begin as it is, and its schedule makes other ones by now.
func outdatedBackup(b *v1alpha1.EtcdBackup, s *v1alpha1.EtcdBackupSchedule) bool {
	c := meta.FindStatusCondition(b.Status.Conditions, v1alpha1.ConditionComplete)
	if c == nil || c.ObservedGeneration != b.Generation || b.Status.StartedAt != nil || recordedOutcome(b) != "" {
		return false
	}
	return slices.Contains(ofSpec, backup.Reason(c.Reason)) && !equality.Semantic.DeepEqual(b.Spec.BackupTemplate, s.Spec.Template.BackupTemplate)
}
