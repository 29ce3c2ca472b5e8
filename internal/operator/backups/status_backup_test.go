package backups

import (
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/operator/backups/backupplan"
)

// TestStalledSinceTheFailure verifies that the transition time of Stalled is the time of the failure, although
// Complete has been False for an hour.
func TestStalledSinceTheFailure(t *testing.T) {
	startedAt := metav1.NewTime(time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC))
	failedAt := metav1.NewTime(startedAt.Add(time.Hour))
	b := &v1alpha1.EtcdBackup{}
	b.Status = ForBackup(b, backupplan.Observation{}, backupplan.Decision{Reason: "Running"}, "", startedAt, startedAt)
	b.Status = ForBackup(b, backupplan.Observation{}, backupplan.Decision{Reason: "JobFailed", Outcome: backupplan.OutcomeFailed}, "", startedAt, failedAt)
	if c := meta.FindStatusCondition(b.Status.Conditions, v1alpha1.ConditionStalled); c == nil || !c.LastTransitionTime.Equal(&failedAt) {
		t.Errorf("Stalled is %+v, and the backup failed at %s", c, failedAt)
	}
}
