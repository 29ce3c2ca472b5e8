package observe

import (
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/v1alpha1"
)

// TestBackupAfterSurvivor: where nobody can survive any more, the condition advises an EtcdRestore from a backup.
// The one from a survivor gives way to it.
func TestBackupAfterSurvivor(t *testing.T) {
	t.Parallel()
	all := []v1alpha1.EtcdRestore{
		{ObjectMeta: metav1.ObjectMeta{UID: "survivor", CreationTimestamp: metav1.NewTime(now)}, Spec: v1alpha1.EtcdRestoreSpec{Source: v1alpha1.RestoreFromSurvivor}},
		{ObjectMeta: metav1.ObjectMeta{UID: "backup", CreationTimestamp: metav1.NewTime(now.Add(time.Minute))}, Spec: v1alpha1.EtcdRestoreSpec{Source: v1alpha1.RestoreFromBackup}},
	}
	survivor, backup := &all[0], &all[1]
	if next(all, &v1alpha1.RestoreRecord{UID: "survivor"}) != survivor || fromBackup(all, survivor) != backup {
		t.Error("the recovery that has begun is not told what shall be done instead")
	}
	if next(all, nil) != backup {
		t.Error("once the recovery is cancelled, the backup is not restored")
	}
	if backup.Spec.DryRun = true; next(all, nil) != survivor {
		t.Error("the recovery gives way to a dry run")
	}
}
