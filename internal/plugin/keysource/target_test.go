package keysource

import (
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/plugin/plugintest"
)

// TestExplorerStartsDuringRestore has a cluster without pods, which is an error unless its status explains that.
func TestExplorerStartsDuringRestore(t *testing.T) {
	for quorum, wantStart := range map[metav1.ConditionStatus]bool{metav1.ConditionFalse: true, metav1.ConditionTrue: false} {
		c := plugintest.NewCluster("")
		c.Status.Conditions = []metav1.Condition{plugintest.NewCondition(v1alpha1.ConditionQuorumAvailable, quorum, "Restoring", "")}
		_, err := (&Options{}).ResolveClusters(t.Context(), plugintest.NewSession(t, nil, c), []string{c.Name})
		if (err == nil) != wantStart {
			t.Errorf("with QuorumAvailable=%s: %v", quorum, err)
		}
	}
}
