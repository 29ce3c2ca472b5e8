package status

import (
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/operator/backupplan"
)

// Complete has been False for an hour, and the backup fails only now.
func TestStalledSinceTheFailure(t *testing.T) {
	began := metav1.NewTime(time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC))
	failed := metav1.NewTime(began.Add(time.Hour))
	b := &v1alpha1.EtcdBackup{}
	b.Status = Backup(b, backupplan.Observation{}, backupplan.Decision{Reason: "Running"}, "", began, began)
	b.Status = Backup(b, backupplan.Observation{}, backupplan.Decision{Reason: "JobFailed", Outcome: backupplan.OutcomeFailed}, "", began, failed)
	if c := meta.FindStatusCondition(b.Status.Conditions, v1alpha1.ConditionStalled); c == nil || !c.LastTransitionTime.Equal(&failed) {
		t.Errorf("Stalled is %+v, and the backup failed at %s", c, failed)
	}
}
