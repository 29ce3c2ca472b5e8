package resource

import (
	"strings"
	"testing"

	"github.com/quorate/quorate/api/v1alpha1"
)

// TestDrillSourceVersion verifies that the drill of an external etcd runs the oldest supported release that reads its data.
func TestDrillSourceVersion(t *testing.T) {
	schedule, backup := &v1alpha1.EtcdBackupSchedule{}, &v1alpha1.EtcdBackup{}
	schedule.Spec.External = &v1alpha1.ExternalEtcd{}
	for version, want := range map[string]string{"3.4.23": "3.5.", "3.5.1": "3.5.", "3.6.4": "3.6."} {
		backup.Status.EtcdVersion = version
		if got := DrillSource(schedule, nil, v1alpha1.EtcdBackupStoreSpec{}, backup).Spec.Version; !strings.HasPrefix(got, want) {
			t.Errorf("%s is restored with %s", version, got)
		}
	}
}
