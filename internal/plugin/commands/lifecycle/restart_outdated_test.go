package lifecycle

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/etcd"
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
	return newFleetSession(t, clusters...)
}

// newFleetSession returns a session in another namespace than the objects, and the names of the clusters that get a request.
// A validation or a rollout ends when its cluster is polled.
func newFleetSession(t *testing.T, objects ...client.Object) (*session.Session, *[]string) {
	sess, requested := plugintest.NewSession(t, nil, objects...), &[]string{}
	sess.Namespace, sess.Client = "other", interceptor.NewClient(sess.Client.(client.WithWatch), interceptor.Funcs{
		Get: func(ctx context.Context, next client.WithWatch, key client.ObjectKey, o client.Object, _ ...client.GetOption) error {
			if _, isOperator := o.(*appsv1.Deployment); isOperator {
				return next.Get(ctx, key, o)
			}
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

// TestRestartOutdatedRightAfterUpgrade runs the command while the status is still that of the former operator.
func TestRestartOutdatedRightAfterUpgrade(t *testing.T) {
	for name, tc := range map[string]struct {
		image, flags      string
		wait              bool
		code              int
		requested, output string
	}{
		"new tag":     {"m:v1-3.7.0", "--member-image=m:v2-{version}", true, 0, "[pending]", "Done"},
		"no wait":     {"m:v1-3.7.0", "--member-image=m:v2-{version}", false, exit.Stalled, "[]", ""},
		"same tag":    {"m:v2-3.7.0", "--member-image=m:v2-{version}", true, 0, "[]", "No cluster"},
		"new digest":  {"m@sha256:1", "--member-image=m:v2-{version} --member-digest=3.7.0=sha256:2", true, 0, "[pending]", "Done"},
		"same digest": {"m@sha256:2", "--member-image=m:v2-{version} --member-digest=3.7.0=sha256:2 --member-digest=3.6.0=sha256:3", true, 0, "[]", "No cluster"},
		"variable":    {"m:v2-3.7.0", "--member-image=$(IMAGE)", true, 0, "[]", "No cluster"},
	} {
		c, operator := withAgents(plugintest.NewCluster(""), "AgentsCurrent"), &appsv1.Deployment{Name: "operator"}
		c.Name, c.Status.Operator, c.Status.Record.MemberImage = "pending", "prod/operator", &v1alpha1.MemberImageRecord{Name: tc.image, Version: "3.7.0"}
		operator.Spec.Template.Spec.Containers = []corev1.Container{{Args: strings.Fields(tc.flags)}}
		sess, requested := newFleetSession(t, c, operator)
		err := restartOutdated(t.Context(), sess, restartOptions{WaitOptions: session.WaitOptions{Wait: tc.wait}, allNamespaces: true, yes: true})
		if exit.Code(err) != tc.code || fmt.Sprint(*requested) != tc.requested || !strings.Contains(fmt.Sprint(sess.Out), tc.output) {
			t.Errorf("%s: requested %v, error %v, output:\n%s", name, *requested, err, sess.Out)
		}
	}
}

// TestRestartOutdatedLeavesDroppedPatch checks which clusters are restarted although their own patch has no new image.
func TestRestartOutdatedLeavesDroppedPatch(t *testing.T) {
	published, _ := etcd.DefaultRelease("3.7")
	var clusters []client.Object
	for name, versions := range map[string]struct{ spec, running string }{
		"line": {"3.7", "3.7.0"}, "exact": {"3.7.0", "3.7.0"}, "empty-mirror": {"3.7", published.String()},
	} {
		c := withAgents(plugintest.NewCluster(""), "MemberImageUnusable")
		c.Name, c.Spec.Version, c.Status.Version, c.Status.AvailableVersion = name, versions.spec, versions.running, "3.7.99"
		clusters = append(clusters, c)
	}
	sess, requested := newFleetSession(t, clusters...)
	err := restartOutdated(t.Context(), sess, restartOptions{WaitOptions: session.WaitOptions{Wait: true}, allNamespaces: true, yes: true})
	plugintest.RequireExitCode(t, err, exit.Stalled, "2 of 3")
	if fmt.Sprint(*requested) != "[line]" || !strings.Contains(fmt.Sprint(sess.Out), "prod/line (also gets etcd 3.7.99)") {
		t.Errorf("requested %v, output:\n%s", *requested, sess.Out)
	}
}
