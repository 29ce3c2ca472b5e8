package lifecycle

import (
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/plugin/etcdcluster"
	"github.com/quorate/quorate/internal/plugin/exit"
	"github.com/quorate/quorate/internal/plugin/plugintest"
)

// TestHibernationReverted verifies that hibernate and wake fail if spec.hibernated is reverted while they wait.
func TestHibernationReverted(t *testing.T) {
	c := plugintest.NewCluster("")
	_, err := isHibernationApplied(c, true)
	plugintest.RequireExitCode(t, err, exit.Failed, "spec.hibernated was set back to false")
	c.Spec.Hibernated = true
	_, err = isHibernationApplied(c, false)
	plugintest.RequireExitCode(t, err, exit.Failed, "spec.hibernated was set back to true")
	if done, err := isHibernationApplied(c, true); done || err != nil {
		t.Errorf("while hibernation is in progress: %v, %v", done, err)
	}
	plugintest.RequireExitCode(t, etcdcluster.CheckActive(c), exit.Stalled, "kubectl quorate wake demo")
	c.Spec.Hibernated, c.Spec.Paused = false, true
	plugintest.RequireExitCode(t, etcdcluster.CheckActive(c), exit.Stalled, "spec.paused", "patch etcdcluster.etcd.quorate.dev demo")
}

// TestHibernatePrintsLastRevision verifies that the command says whether the store has the last write.
func TestHibernatePrintsLastRevision(t *testing.T) {
	const missing = "The store may lack the writes after revision 5."
	for want, result := range map[string]v1alpha1.HibernationStatus{
		"at revision 7. The store has every write": {Revision: 7, Archive: v1alpha1.ArchiveComplete},
		"at revision 7. No archive has stored":     {Revision: 7},
		"Warning: " + missing:                      {Revision: 7, Archive: v1alpha1.ArchiveIncomplete, Message: missing},
	} {
		c := plugintest.NewCluster("")
		c.Spec.Hibernated, c.Status.Hibernation = true, &result
		c.Status.Conditions = []metav1.Condition{plugintest.NewCondition(v1alpha1.ConditionReady, metav1.ConditionFalse, string(reason.Hibernated), "")}
		c.Status.Conditions[0].ObservedGeneration = c.Generation

		sess := plugintest.NewSession(t, nil, c)
		sess.ErrOut = sess.Out
		printLastRevision(sess, c)
		plugintest.RequireOutput(t, sess, want)
	}
}
