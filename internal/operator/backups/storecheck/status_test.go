package storecheck

import (
	"strings"
	"testing"

	batchv1 "k8s.io/api/batch/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/lib/message"
	"github.com/quorate/quorate/internal/operator/backups/scope"
)

// TestRefusedCheckDropsItsLastResult verifies that BackupHealthy cannot rest on an outdated result while Kubernetes refuses the next check.
func TestRefusedCheckDropsItsLastResult(t *testing.T) {
	s := &v1alpha1.EtcdBackupSchedule{Status: v1alpha1.EtcdBackupScheduleStatus{Recovery: &v1alpha1.RecoveryCheck{Scope: "s"}}}
	for _, refusal := range []string{"", "exceeded quota"} {
		p, out := &Part{}, scope.NewStatus(s, metav1.Now())
		p.Reject(message.New(refusal))
		if p.WriteStatus(out); (out.Recovery == nil) != (refusal != "") {
			t.Errorf("with the refusal %q, the result is %+v", refusal, out.Recovery)
		}
	}
}

func TestStoreCheckReportsUnknownFormat(t *testing.T) {
	p, found := &Part{Scope: &scope.Scope{}, job: &batchv1.Job{}}, &Findings{}
	p.readResult(found, backupformat.CheckResult{UnknownFormat: 1, UnknownSegments: 2})
	if _, m := found.Summary(); !strings.Contains(m.String(), "delete 3 of") || !strings.Contains(m.String(), "Upgrade Quorate") {
		t.Errorf("the message is %q", m)
	}
}
