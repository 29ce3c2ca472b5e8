package clusterstatus

import (
	"testing"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/operator/backups"
	"github.com/quorate/quorate/internal/operator/backups/backupplan"
)

// TestBackupStates follows a backup through the conditions that the operator writes.
func TestBackupStates(t *testing.T) {
	b := &v1alpha1.EtcdBackup{}
	check := func(o backupplan.Observation, d backupplan.Decision, want Backup) {
		t.Helper()
		b.Status = backups.ForBackup(b, o, d, "", metav1.Time{}, metav1.Now())
		if got := summarizeBackup(b); got.Reason != want.Reason || got.Ready != want.Ready || got.Stalled != want.Stalled {
			t.Errorf("got %+v, want %+v", got, want)
		}
	}
	check(backupplan.Observation{}, backupplan.Decision{Reason: reason.ClusterNotReady}, Backup{Reason: "ClusterNotReady"})
	complete := backupplan.Decision{Outcome: backupplan.OutcomeComplete, Reason: reason.Complete, Manifest: &backupformat.Manifest{}}
	check(backupplan.Observation{}, complete, Backup{Reason: "Complete", Ready: true})
	meta.SetStatusCondition(&b.Status.Conditions, metav1.Condition{Type: v1alpha1.ConditionAvailable, Status: metav1.ConditionFalse, Reason: "DataMissing"})
	check(backupplan.Observation{Outcome: backupplan.OutcomeComplete}, backupplan.Decision{}, Backup{Reason: "DataMissing", Stalled: true})
}
