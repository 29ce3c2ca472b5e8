//go:build envtest

package controllers

import (
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/operator/status/invariant"
)

// TestAdviceWaitsUntilOutageLasts verifies that the cluster, a restore and a dry run advise giving up a member only
// after it has been silent for minOutageAge, and that another silent member starts that time again.
func TestAdviceWaitsUntilOutageLasts(t *testing.T) {
	t.Parallel()
	f := newClusterFixture(t, 3, nil)
	wantAdvice := func(advice string, want bool) {
		t.Helper()
		status := f.settle(t, f.cluster).Status
		if message := meta.FindStatusCondition(status.Conditions, v1alpha1.ConditionReady).Message; strings.Contains(message, advice) != want {
			t.Errorf("want the advice %q: %t, got: %s", advice, want, message)
		}
		if err := invariant.CheckCluster(&status); err != nil {
			t.Error(err)
		}
	}
	f.advanceClock(0) // This stops the clock.
	wantAdvice("replace=", false)
	f.agents[2].Stop()
	wantAdvice("replace=", false)
	f.advanceClock(minOutageAge - time.Second)
	wantAdvice("replace=", false)
	f.advanceClock(time.Second)
	wantAdvice("replace=a2", true)

	f.agents[1].Stop()
	f.loseQuorum()
	restore, dryRun := f.newRestore("back", v1alpha1.RestoreSourceSurvivor, clusterID.String()), f.newRestore("dry", v1alpha1.RestoreSourceSurvivor, "")
	dryRun.Spec.DryRun = true
	create(t, restore)
	create(t, dryRun)
	wantAdvice("lostMembers", false)
	f.wantRestoreCondition(restore, "QuorumLost", "whether this lasts")
	wantCondition(t, restore.Status.Conditions, v1alpha1.ConditionReconciling, metav1.ConditionTrue, "QuorumLost")
	f.wantRestoreCondition(dryRun, "MembersUnreachable", "whether this lasts")
	f.advanceClock(minOutageAge)
	wantAdvice("lostMembers", true)
	f.wantRestoreCondition(restore, "QuorumLost", "spec.lostMembers to [a1, a2]")
	f.wantRestoreCondition(dryRun, "DryRunBlocked", "spec.lostMembers to [a1, a2]")

	// The plugin deletes its dry run, so the advice is a flag. With that flag, the preview says what else the recovery needs.
	preview := f.newRestore("preview", v1alpha1.RestoreSourceSurvivor, "")
	preview.Spec.DryRun, preview.Labels = true, map[string]string{v1alpha1.LabelCreatedBy: v1alpha1.CreatedByPlugin}
	create(t, preview)
	f.wantRestoreCondition(preview, "DryRunBlocked", "--survivor --lost-member=a1,a2`")
	preview.Spec.LostMembers = []string{"a1", "a2"}
	update(t, preview)
	pvc := f.getPVC(1)
	pvc.Status.Phase = corev1.ClaimBound
	updateStatus(t, pvc)
	node := f.getNode(1)
	node.Status.Conditions = []corev1.NodeCondition{{Type: corev1.NodeReady, Status: corev1.ConditionUnknown}}
	updateStatus(t, node)
	f.wantRestoreCondition(preview, "DryRun", "only once you delete its Node")

	f.agents[0].Stop() // A dry run keeps its result until there is a new one.
	f.wantRestoreCondition(dryRun, "DryRunBlocked", "spec.lostMembers to [a1, a2]")
}
