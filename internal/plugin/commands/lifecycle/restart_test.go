package lifecycle

import (
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/plugin/exit"
	"github.com/quorate/quorate/internal/plugin/plugintest"
)

func TestRestartNeedsQuorum(t *testing.T) {
	for _, status := range []metav1.ConditionStatus{metav1.ConditionFalse, metav1.ConditionUnknown} {
		c := plugintest.NewCluster("demo-0", newVoter("demo-0", false))
		c.Status.Conditions = []metav1.Condition{plugintest.NewCondition(v1alpha1.ConditionQuorumAvailable, status, "MembersUnreachable", "")}
		plugintest.RequireExitCode(t, restart(t.Context(), plugintest.NewSession(t, nil, c), c, restartOptions{}), exit.Stalled)
	}
}
