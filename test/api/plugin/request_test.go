//go:build envtest

package plugin

import (
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/v1alpha1"
)

// TestPluginRestartCluster verifies that restart requests a rollout, and says what that waits for.
func TestPluginRestartCluster(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 3)
	c.startFakeOperator(func(o *v1alpha1.EtcdCluster) bool {
		if o.Status.ObservedGeneration == o.Generation {
			return false
		}
		record := o.Status.Record.Restart
		if record == nil {
			record = &v1alpha1.RestartRecord{}
		}
		setReadyStatus(o)
		o.Status.Record.Restart, record.Requests = record, append(record.Requests, v1alpha1.NewRestartRequest(*o.Spec.Update.RestartAfter))
		switch len(record.Requests) {
		case 2:
			setCondition(o, v1alpha1.ConditionReady, metav1.ConditionFalse, "AwaitingApproval", "demo-2 must restart")
			o.Status.PendingApproval = &v1alpha1.PendingApproval{Member: "demo-2", Change: "0a1b", Value: "demo-2@0a1b"}
		case 3:
			setCondition(o, v1alpha1.ConditionReady, metav1.ConditionFalse, "RolloutQueued", "Wait for this cluster's turn.")
		}
		return true
	})
	user := c.newUserFor("restart")
	if user.run(0, "", "restart", "demo", "--dry-run"); c.getObject().Spec.Update.RestartAfter != nil {
		t.Fatal("--dry-run has requested a restart")
	}
	assertContains(t, user.run(0, "", "restart", "demo", "--yes"), "all members have restarted")
	if testing.Short() {
		return
	}
	assertContains(t, user.run(3, "", "restart", "demo"), "demo-2 must restart", user.suggestedCommand("approve demo --all"))
	assertContains(t, user.run(1, "", "restart", "demo", "--timeout=5s"), "RolloutQueued", "continues in the background")
	c.updateStatus(func(o *v1alpha1.EtcdCluster) {
		setCondition(o, v1alpha1.ConditionQuorumAvailable, metav1.ConditionFalse, "QuorumLost", "No member runs.")
	})
	assertContains(t, user.run(3, "", "restart", "demo"), "has no quorum")
}

// TestPluginRequests verifies that defrag and move-leader print the answer to their own request.
func TestPluginRequests(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 3)
	c.startFakeOperator(func(o *v1alpha1.EtcdCluster) bool {
		value := o.Annotations[v1alpha1.AnnotationRequest]
		if value == "" || o.Status.Request != nil && o.Status.Request.Value == value {
			return false
		}
		r := &v1alpha1.RequestStatus{Value: value, Phase: v1alpha1.RequestCompleted, LastUpdateTime: metav1.Now()}
		switch operation, member, _ := v1alpha1.ParseRequest(value); {
		case member == "demo-2":
			r.Phase, r.Message = v1alpha1.RequestFailed, "The node of demo-2 is cordoned."
		case operation == v1alpha1.OperationMoveLeader:
			r.Leader = member
		default:
			r.Defragmentations = []v1alpha1.MemberDefragmentation{{Member: "demo-0", SizeBeforeBytes: 90 << 20, SizeAfterBytes: 30 << 20}}
		}
		o.Status.Request = r
		return true
	})
	assertContains(t, c.newUserFor("defrag").run(0, "", "defrag"), "demo-0: 90 MiB -> 30 MiB")
	user := c.newUserFor("move-leader")
	assertContains(t, user.run(0, "", "move-leader", "demo", "demo-1"), "demo-1 is the leader")
	assertContains(t, user.run(3, "", "move-leader", "demo", "demo-2"), "is cordoned")
	assertContains(t, user.run(2, "", "move-leader", "demo", "demo-7"), "no member demo-7")
	c.updateStatus(func(o *v1alpha1.EtcdCluster) { o.Status.Request.Phase = v1alpha1.RequestRunning })
	assertContains(t, user.run(3, "", "move-leader"), "is still running")
}
