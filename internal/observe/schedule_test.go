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
	if h, err := observer(nil).backups(t.Context(), c); err != nil || !strings.Contains(h.Message, "no verified backup since the restore") {
		t.Errorf("got %+v, %v", h, err)
	}
}
