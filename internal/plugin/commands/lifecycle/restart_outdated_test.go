package lifecycle

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/plugin/exit"
	"github.com/quorate/quorate/internal/plugin/plugintest"
	"github.com/quorate/quorate/internal/plugin/session"
)

// withAgents makes a cluster Ready, with a reason for MembersUpToDate.
func withAgents(c *v1alpha1.EtcdCluster, reason string) *v1alpha1.EtcdCluster {
	status := metav1.ConditionFalse
	if reason == "AgentsCurrent" {
		status = metav1.ConditionTrue
	}
	c.Generation, c.Status.Conditions = 0, []metav1.Condition{
		plugintest.NewCondition(v1alpha1.ConditionReady, metav1.ConditionTrue, "Steady", ""),
		plugintest.NewCondition(v1alpha1.ConditionMembersUpToDate, status, reason, ""),
	}
	return c
}

// newUpgradedFleet returns a session in another namespace than its clusters, and the names of those that get a request.
// A validation or a rollout ends when its cluster is polled.
func newUpgradedFleet(t *testing.T) (*session.Session, *[]string) {
	var clusters []client.Object
	for name, reason := range map[string]string{
		"current": "AgentsCurrent", "old": "AgentOutdated", "denied": "AgentOutdated", "paused": "AgentOutdated", "newer": "AgentNewer",
		"missing": "MemberImageUnusable", "pending": "MemberImagePending", "rolling": "RollingOut",
	} {
		c := withAgents(plugintest.NewCluster(""), reason)
		c.Name, c.Spec.Paused = name, name == "paused"
		clusters = append(clusters, c)
	}
	sess, requested := plugintest.NewSession(t, nil, clusters...), &[]string{}
	sess.Namespace, sess.Client = "other", interceptor.NewClient(sess.Client.(client.WithWatch), interceptor.Funcs{
		Get: func(_ context.Context, _ client.WithWatch, _ client.ObjectKey, o client.Object, _ ...client.GetOption) error {
			if c := withAgents(o.(*v1alpha1.EtcdCluster), "AgentsCurrent"); c.Name == "pending" && c.Spec.Update.RestartAfter == nil {
				withAgents(c, "AgentOutdated")
			}
			return nil
		},
		Patch: func(_ context.Context, _ client.WithWatch, o client.Object, _ client.Patch, _ ...client.PatchOption) error {
			if o.GetName() == "denied" {
				return errors.New("forbidden")
			}
			o.SetGeneration(1)
			*requested = append(*requested, o.GetName())
			return nil
		},
	})
	return sess, requested
}

func TestRestartOutdated(t *testing.T) {
	wait := session.WaitOptions{Wait: true}
	for name, tc := range map[string]struct {
		options           restartOptions
		code              int
		requested, output string
	}{
		"all":           {restartOptions{WaitOptions: wait, allNamespaces: true, yes: true}, exit.Stalled, "[newer old pending]", "Not updated: prod/denied"},
		"no wait":       {restartOptions{allNamespaces: true, yes: true}, exit.Stalled, "[newer old]", "Not updated: prod/pending: MemberImagePending"},
		"dry run":       {restartOptions{WaitOptions: wait, allNamespaces: true, dryRun: true}, 0, "[]", "prod/pending"},
		"not confirmed": {restartOptions{allNamespaces: true}, exit.NotConfirmed, "[]", "Target: all namespaces"},
		"one namespace": {restartOptions{WaitOptions: wait, yes: true}, 0, "[]", "No cluster"},
	} {
		sess, requested := newUpgradedFleet(t)
		err := restartOutdated(t.Context(), sess, tc.options)
		out := fmt.Sprint(sess.Out)
		if exit.Code(err) != tc.code || fmt.Sprint(*requested) != tc.requested || !strings.Contains(out, tc.output) || strings.Contains(out, "updated: prod/old") {
			t.Errorf("%s: requested %v, error %v, output:\n%s", name, *requested, err, out)
		}
	}
}
