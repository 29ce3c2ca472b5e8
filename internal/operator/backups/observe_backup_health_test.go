package backups

import (
	"strings"
	"testing"

	"github.com/quorate/quorate/api/v1alpha1"
)

// TestBackupsDuringARestore verifies that the health message does not claim that no backups exist while one is being
// restored.
func TestBackupsDuringARestore(t *testing.T) {
	t.Parallel()
	c := &v1alpha1.EtcdCluster{}
	c.Status.Record.Restore = &v1alpha1.RestoreRecord{Source: v1alpha1.RestoreSourceBackup}
	health, err := newTestObserver().ObserveHealth(t.Context(), c)
	if err != nil || !strings.Contains(health.Message.String(), "no verified backup since the restore") {
		t.Errorf("got %+v, %v", health, err)
	}
}
