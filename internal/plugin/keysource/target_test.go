package keysource

import (
	"errors"
	"strings"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/explorer"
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

// TestStoppedClusterIsNamed hibernates and deletes a cluster after the explorer has started.
func TestStoppedClusterIsNamed(t *testing.T) {
	c := plugintest.NewCluster("")
	sess := plugintest.NewSession(t, nil, c)
	targets, err := (&Options{}).ResolveClusters(t.Context(), sess, nil)
	plugintest.Must(t, err)
	requireError := func(code, text string) {
		t.Helper()
		_, err := targets[0].Connect(t.Context())
		if e, ok := errors.AsType[*explorer.Error](err); !ok || e.Code != code || !strings.Contains(e.Message, text) {
			t.Errorf("got %#v, want the code %s and %q", err, code, text)
		}
	}
	requireError(explorer.CodeUnavailable, "no client certificate yet")

	c.Spec.Hibernated = true
	plugintest.Must(t, sess.Update(t.Context(), c))
	requireError(explorer.CodeHibernated, "wake demo")

	plugintest.Must(t, sess.Delete(t.Context(), c))
	requireError(explorer.CodeDeleted, "demo was deleted")
}
