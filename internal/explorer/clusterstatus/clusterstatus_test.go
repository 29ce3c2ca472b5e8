package clusterstatus

import (
	"testing"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/operator/backups"
	"github.com/quorate/quorate/internal/operator/backups/backupplan"
)

// TestBackupStates follows a backup through the conditions that the operator writes.
func TestBackupStates(t *testing.T) {
	b := &v1alpha1.EtcdBackup{}
	check := func(o backupplan.Observation, d backupplan.Decision, want Backup) {
		t.Helper()
		b.Status = backups.ForBackup(b, o, d, "", metav1.Time{}, metav1.Now())
		if got := summarizeBackup(b); got.Reason != want.Reason || got.Ready != want.Ready || got.Stalled != want.Stalled {
			t.Errorf("got %+v, want %+v", got, want)
		}
	}
	check(backupplan.Observation{}, backupplan.Decision{Reason: reason.ClusterNotReady}, Backup{Reason: "ClusterNotReady"})
	complete := backupplan.Decision{Outcome: backupplan.OutcomeComplete, Reason: reason.Complete, Manifest: &backupformat.Manifest{}}
	check(backupplan.Observation{}, complete, Backup{Reason: "Complete", Ready: true})
	meta.SetStatusCondition(&b.Status.Conditions, metav1.Condition{Type: v1alpha1.ConditionAvailable, Status: metav1.ConditionFalse, Reason: "DataMissing"})
	check(backupplan.Observation{Outcome: backupplan.OutcomeComplete}, backupplan.Decision{}, Backup{Reason: "DataMissing", Stalled: true})
}

func TestProgressIsShown(t *testing.T) {
	progress := &v1alpha1.Progress{Percent: 25, CopiedBytes: 1 << 30, TotalBytes: 4 << 30, RemainingSeconds: 45}
	c := &v1alpha1.EtcdCluster{ObjectMeta: metav1.ObjectMeta{Name: "demo"}, Status: v1alpha1.EtcdClusterStatus{Progress: progress, Conditions: []metav1.Condition{
		{Type: v1alpha1.ConditionProgressing, Status: metav1.ConditionTrue}, {Type: v1alpha1.ConditionReady, Message: "Working."},
	}}}
	b := &v1alpha1.EtcdBackup{ObjectMeta: c.ObjectMeta, Spec: v1alpha1.EtcdBackupSpec{ClusterName: "demo"}}
	b.Status.Progress, b.Status.Conditions = progress, []metav1.Condition{{Type: v1alpha1.ConditionReconciling, Message: "Working."}}
	scheme := runtime.NewScheme()
	if err := v1alpha1.AddToScheme(scheme); err != nil {
		t.Fatal(err)
	}
	s := Read(t.Context(), fake.NewClientBuilder().WithScheme(scheme).WithObjects(c, b).Build(), client.ObjectKeyFromObject(c))
	if want := "Working. Copied 1.0 GiB of 4.0 GiB (25%), about 45s left."; s.Operation.Message != want || s.Backups[0].Message != want {
		t.Errorf("the operation is %+v, and the backups are %+v", s.Operation, s.Backups)
	}
}
