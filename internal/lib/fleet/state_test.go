package fleet

import (
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
)

func TestStateOf(t *testing.T) {
	for _, c := range []struct {
		healthy, voters int32
		quorum          metav1.ConditionStatus
		reason          reason.Reason
		trueCondition   string
		want            State
	}{
		{3, 3, "True", reason.QuorumHealthy, "Ready", Ready},
		{1, 1, "True", reason.QuorumHealthy, "Ready", Ready},
		{4, 5, "True", reason.QuorumHealthy, "", NotReady},
		{3, 5, "True", reason.QuorumHealthy, "", NoMargin},
		{2, 3, "True", reason.QuorumHealthy, "Stalled", NoMargin},
		{3, 3, "True", reason.QuorumHealthy, "Stalled", Stalled},
		{0, 3, "False", reason.QuorumLost, "Stalled", NoQuorum},
		{0, 3, "False", reason.Paused, "", NoQuorum},
		{0, 3, "False", reason.Forming, "", NotReady},
		{0, 3, "False", reason.Forming, "Stalled", Stalled},
		{0, 3, "False", reason.Hibernated, "", Hibernated},
		{0, 3, "Unknown", reason.MembersUnreachable, "", Unknown},
	} {
		cluster := &v1alpha1.EtcdCluster{}
		cluster.Spec.Hibernated, cluster.Status.HealthyVoters, cluster.Status.Voters = c.reason == reason.Hibernated, c.healthy, c.voters
		cluster.Status.Conditions = []metav1.Condition{
			{Type: v1alpha1.ConditionQuorumAvailable, Status: c.quorum, Reason: string(c.reason)}, {Type: c.trueCondition, Status: metav1.ConditionTrue},
		}
		if got := StateOf(cluster); got != c.want {
			t.Errorf("%+v: got %s", c, got)
		}
		if cluster.Generation++; StateOf(cluster) == Ready {
			t.Errorf("%+v: Ready for a spec that was not observed", c)
		}
	}
}
