package observe

import (
	"strings"
	"testing"

	"github.com/quorate/quorate/api/v1alpha1"
)

// While a backup is being restored, nobody must read that there are no backups.
func TestBackupsDuringARestore(t *testing.T) {
	t.Parallel()
	c := &v1alpha1.EtcdCluster{Status: v1alpha1.EtcdClusterStatus{Restore: &v1alpha1.RestoreRecord{Source: v1alpha1.RestoreFromBackup}}}
	s := &Result{}
	if err := observer(nil).backupHealth(t.Context(), c, s); err != nil || !strings.Contains(s.Backups.Message, "no verified backup since the restore") {
		t.Errorf("got %+v, %v", s.Backups, err)
	}
}
