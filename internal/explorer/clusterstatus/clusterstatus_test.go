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
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/operator/backups"
	"github.com/quorate/quorate/internal/operator/backups/backupplan"
	"github.com/quorate/quorate/internal/plugin/plugintest"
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
	c := &v1alpha1.EtcdCluster{Name: "demo", Status: v1alpha1.EtcdClusterStatus{Progress: progress, Conditions: []metav1.Condition{
		{Type: v1alpha1.ConditionProgressing, Status: metav1.ConditionTrue}, {Type: v1alpha1.ConditionReady, Message: "Working."},
	}}}
	b := &v1alpha1.EtcdBackup{ObjectMeta: c.ObjectMeta, Spec: v1alpha1.EtcdBackupSpec{ClusterName: "demo"}}
	b.Status.Progress, b.Status.Conditions = progress, []metav1.Condition{{Type: v1alpha1.ConditionReconciling, Message: "Working."}}
	scheme := runtime.NewScheme()
	if err := v1alpha1.AddToScheme(scheme); err != nil {
		t.Fatal(err)
	}
	s := Read(t.Context(), fake.NewClientBuilder().WithScheme(scheme).WithObjects(c, b).Build(), client.ObjectKeyFromObject(c))
	want := Progress{Percent: 25, Text: "Copied 1.0 GiB of 4.0 GiB (25%), about 45s left."}
	if *s.Operation.Progress != want || *s.Backups[0].Progress != want {
		t.Errorf("the operation has %+v, and the backup has %+v", s.Operation.Progress, s.Backups[0].Progress)
	}
}

// TestOperationKind verifies that an operation keeps its kind during steps whose reason is a general one, and loses it at its end.
func TestOperationKind(t *testing.T) {
	restore, recovery := &v1alpha1.RestoreRecord{Source: v1alpha1.RestoreSourceBackup}, &v1alpha1.RestoreRecord{Source: v1alpha1.RestoreSourceSurvivor}
	for _, c := range []struct {
		reason reason.Reason
		record *v1alpha1.RestoreRecord
		move   *v1alpha1.MoveStatus
		want   Kind
	}{
		{reason: reason.VerifyingBackup},
		{reason: reason.Restoring, want: Restore},
		{reason: reason.Creating, record: restore, want: Restore},
		{reason: reason.RollingBackRestore, record: restore, want: Rollback},
		{reason: reason.ScalingOut, record: recovery, want: Recovery},
		{reason: reason.ScalingOut, record: &v1alpha1.RestoreRecord{CompletionTime: new(metav1.Now())}},
		{reason: reason.Forming, move: &v1alpha1.MoveStatus{Phase: v1alpha1.MoveStarting}, want: Move},
		{reason: reason.RollingOut, move: &v1alpha1.MoveStatus{Phase: v1alpha1.MoveOpen}},
	} {
		s := &v1alpha1.EtcdClusterStatus{Move: c.move, Record: v1alpha1.ClusterRecord{Restore: c.record}, Conditions: []metav1.Condition{
			{Type: v1alpha1.ConditionReady, Reason: string(c.reason)}, {Type: v1alpha1.ConditionProgressing, Status: metav1.ConditionTrue},
		}}
		if got := findOperation(s).Kind; got != c.want {
			t.Errorf("%s: got %q, want %q", c.reason, got, c.want)
		}
	}
}

func TestRestoreIsNotSteady(t *testing.T) {
	s := &v1alpha1.EtcdClusterStatus{Record: v1alpha1.ClusterRecord{Restore: &v1alpha1.RestoreRecord{}}, Conditions: []metav1.Condition{
		{Type: v1alpha1.ConditionReady, Reason: string(reason.Steady), Message: "3 of 3 voters are healthy."},
	}}
	if o := findOperation(s); o.Kind != Restore || o.Message == s.Conditions[0].Message {
		t.Errorf("just after the restore is recorded, the operation is %+v", o)
	}
}

// TestLostQuorumHasAdvice covers members that are frozen: the operator waits for them, and gives no advice.
func TestLostQuorumHasAdvice(t *testing.T) {
	for cause, isOutage := range map[reason.Reason]bool{reason.QuorumLost: true, reason.Waking: false, reason.Forming: false} {
		o := findOperation(&v1alpha1.EtcdClusterStatus{Conditions: []metav1.Condition{
			{Type: v1alpha1.ConditionReady, Status: metav1.ConditionFalse, Reason: string(cause)},
			{Type: v1alpha1.ConditionQuorumAvailable, Status: metav1.ConditionFalse, Reason: string(cause)},
			{Type: v1alpha1.ConditionProgressing, Status: metav1.ConditionTrue, Reason: string(cause)},
		}})
		if o.QuorumLost != isOutage || (len(o.Advice) > 0) != isOutage {
			t.Errorf("%s: got %+v", cause, o)
		}
	}
}

// TestAdviceAppearsOnce verifies that the conditions have only the advice that the operation lacks, and that a backup has its own.
func TestAdviceAppearsOnce(t *testing.T) {
	c := plugintest.NewCluster("")
	c.Status.Conditions = []metav1.Condition{
		{Type: "Ready", Message: "One."}, {Type: "Stalled", Status: "True", Message: "One."}, {Type: "Secured", Message: "Two."},
	}
	c.Status.Diagnoses = plugintest.Advise(c.Status.Conditions, map[string][]advice.Advice{
		"Ready": {advice.Resume}, "Stalled": {advice.Resume}, "Secured": {advice.Resume, advice.Wake},
	})
	b := &v1alpha1.EtcdBackup{ObjectMeta: c.ObjectMeta, Spec: v1alpha1.EtcdBackupSpec{ClusterName: c.Name}}
	b.Status.Conditions, b.Status.Diagnoses = c.Status.Conditions, c.Status.Diagnoses
	s := Read(t.Context(), plugintest.NewSession(t, nil, c, b), client.ObjectKey{Namespace: "prod", Name: c.Name})
	if s.Operation.Message != "One." || len(s.Operation.Advice) != 1 || s.Conditions[2].Message != "Two." ||
		len(s.Advice["Ready"]) != 0 || len(s.Advice["Secured"]) != 1 || s.Backups[0].Message != "One." || len(s.Backups[0].Advice) != 1 {
		t.Errorf("got %+v with the operation %+v", s, s.Operation)
	}
}
