package status

import (
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/operator/plan/decision"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// TestDryRunIsNeitherStalledNorReconciling verifies that the result of a dry run removes both conditions, even if the
// restore could not start. Flux and Helm would otherwise fail or keep waiting.
func TestDryRunIsNeitherStalledNorReconciling(t *testing.T) {
	for _, result := range []decision.RestoreStatus{
		{Reason: reason.DryRun},
		{Reason: reason.DryRunBlocked},
		{Reason: reason.DryRunBlocked, Blocked: true},
	} {
		for previousType, blocked := range map[string]bool{v1alpha1.ConditionReconciling: false, v1alpha1.ConditionStalled: true} {
			r := &v1alpha1.EtcdRestore{}
			r.Status = ForRestore(r, nil, decision.RestoreStatus{Reason: reason.BackupMissing, Blocked: blocked}, metav1.Now())
			if !meta.IsStatusConditionTrue(r.Status.Conditions, previousType) {
				t.Fatalf("got conditions %+v, want %s=True", r.Status.Conditions, previousType)
			}
			got := ForRestore(r, nil, result, metav1.Now()).Conditions
			if len(got) != 1 || !meta.IsStatusConditionFalse(got, v1alpha1.ConditionComplete) || got[0].Reason != string(result.Reason) {
				t.Errorf("%+v after %s: got conditions %+v, want only Complete=False with that reason", result, previousType, got)
			}
		}
	}
}

func TestRestoreNamesOtherHistory(t *testing.T) {
	r := &v1alpha1.EtcdRestore{Namespace: "prod", UID: "u1", Spec: v1alpha1.EtcdRestoreSpec{ClusterName: "demo"}}
	c := &v1alpha1.EtcdCluster{}
	c.Status.Record.Restore = &v1alpha1.RestoreRecord{UID: "u1", Reached: &v1alpha1.RestorePoint{FromArchive: true, OtherHistory: "later.u2"}}
	for _, s := range []decision.RestoreStatus{
		{Reason: reason.DryRun, PreviewedPoint: &state.RestorePoint{OtherHistory: "later.u2"}}, CompletedRestore(c.Status.Record.Restore),
	} {
		got := meta.FindStatusCondition(ForRestore(r, c, s, metav1.Now()).Conditions, v1alpha1.ConditionComplete).Message
		if !strings.Contains(got, "`kubectl quorate -n prod restore demo --backup later.u2`") {
			t.Errorf("%s has the message: %s", s.Reason, got)
		}
	}
}
