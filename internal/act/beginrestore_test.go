package act

import (
	"testing"

	"github.com/quorate/quorate/api/v1alpha1"
)

// TestRecordedRevision: when no member is left to ask, a restore must still begin above what clients have seen.
func TestRecordedRevision(t *testing.T) {
	for name, c := range map[string]struct {
		status v1alpha1.EtcdClusterStatus
		want   int64
	}{
		"it began empty":         {v1alpha1.EtcdClusterStatus{Bootstrap: &v1alpha1.BootstrapRecord{}}, 0},
		"it began with a backup": {v1alpha1.EtcdClusterStatus{Bootstrap: &v1alpha1.BootstrapRecord{Restore: &v1alpha1.BootstrapRestore{BumpRevisions: 1000}}}, 1000},
		"it was restored":        {v1alpha1.EtcdClusterStatus{Restore: &v1alpha1.RestoreRecord{LastRevision: 7, Revision: 1007}}, 1007},
	} {
		if got := recordedRevision(c.status); got != c.want {
			t.Errorf("%s: the revision is %d, want %d", name, got, c.want)
		}
	}
}

// TestRevisionOutlivesRollback: so must one that follows restores that were rolled back.
func TestRevisionOutlivesRollback(t *testing.T) {
	status := v1alpha1.EtcdClusterStatus{Restore: &v1alpha1.RestoreRecord{LastRevision: 7, Revision: 1007}}
	for _, c := range []struct{ seen, want int64 }{{0, 1007}, {2000, 2000}, {0, 2000}} {
		status.Restore = &v1alpha1.RestoreRecord{LastRevision: max(c.seen, recordedRevision(status))}
		forgetRestore(&status)
		if got := recordedRevision(status); got != c.want || status.Restore != nil {
			t.Errorf("members were seen at %d: the revision is %d, want %d; the record is %v", c.seen, got, c.want, status.Restore)
		}
	}
}
