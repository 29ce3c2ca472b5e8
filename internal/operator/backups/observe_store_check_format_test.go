package backups

import (
	"strings"
	"testing"

	batchv1 "k8s.io/api/batch/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/backup/backupformat"
)

func TestStoreCheckReportsUnknownFormat(t *testing.T) {
	res := &ScheduleResult{StoreCheck: &batchv1.Job{}}
	res.addCheckFindings(&v1alpha1.EtcdBackupSchedule{}, &backupformat.Result{Check: backupformat.CheckResult{UnknownFormat: 1, UnknownSegments: 2}})
	if _, m := res.Observation.StoreCheck.Summary(); !strings.Contains(m.String(), "delete 3 of") || !strings.Contains(m.String(), "Upgrade Quorate") {
		t.Errorf("the message is %q", m)
	}
}
