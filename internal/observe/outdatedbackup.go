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

// ofCluster are those whose cause is the cluster.
var ofCluster = []backup.Reason{backup.ReasonClusterNotFound, backup.ReasonClusterNotReady, backup.ReasonQuorumLost}

// waitingFor is the reason why a backup cannot begin; empty where nothing holds it up.
func waitingFor(b *v1alpha1.EtcdBackup) string {
	c := meta.FindStatusCondition(b.Status.Conditions, v1alpha1.ConditionComplete)
	if c == nil || !slices.Contains(ofSpec, backup.Reason(c.Reason)) && !slices.Contains(ofCluster, backup.Reason(c.Reason)) {
		return ""
	}
	return c.Reason
}

// outdatedBackup reports whether a backup cannot begin as it is, and its schedule makes other ones by now.
func outdatedBackup(b *v1alpha1.EtcdBackup, s *v1alpha1.EtcdBackupSchedule) bool {
	c := meta.FindStatusCondition(b.Status.Conditions, v1alpha1.ConditionComplete)
	if c == nil || c.ObservedGeneration != b.Generation || b.Status.StartedAt != nil || recordedOutcome(b) != "" {
		return false
	}
	return slices.Contains(ofSpec, backup.Reason(c.Reason)) && !equality.Semantic.DeepEqual(b.Spec.BackupTemplate, s.Spec.Template.BackupTemplate)
}
