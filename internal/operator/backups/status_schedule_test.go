package backups

import (
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/message"
)

// TestRefusedCheckDropsItsLastResult verifies that BackupHealthy cannot rest on an outdated result while Kubernetes refuses the next check.
func TestRefusedCheckDropsItsLastResult(t *testing.T) {
	s := &v1alpha1.EtcdBackupSchedule{Status: v1alpha1.EtcdBackupScheduleStatus{Recovery: &v1alpha1.RecoveryCheck{Scope: "s"}}}
	for _, refusal := range []string{"", "exceeded quota"} {
		var v ScheduleView
		v.Observation.StoreCheck.CreateError = message.New(refusal)
		if got := ForSchedule(s, v, metav1.Now()).Recovery; (got == nil) != (refusal != "") {
			t.Errorf("with the refusal %q, the result is %+v", refusal, got)
		}
	}
}
