package lifecycle

import (
	"context"
	"fmt"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/plugin/exit"
	"github.com/quorate/quorate/internal/plugin/plugintest"
	"github.com/quorate/quorate/internal/plugin/session"
)

// TestRestartStopsWaiting verifies that the error after a timeout or Ctrl-C states whether the member was evicted. It
// must not promise that the member returns; in this test, the pod is never recreated.
func TestRestartStopsWaiting(t *testing.T) {
	const beforeEviction = "Not restarted: demo-2, demo-1, demo-0."
	const afterEviction = "demo-2 was evicted, but its restart is not confirmed yet. Check `kubectl quorate status demo`. Not restarted: demo-1, demo-0."
	for name, test := range map[string]struct {
		othersReady bool
		code, pods  int
		want        string
	}{
		"timeout before the eviction": {false, exit.Failed, 1, "timed out after 250ms. " + beforeEviction},
		"Ctrl-C before the eviction":  {false, exit.Interrupted, 1, "interrupted. " + beforeEviction},
		"timeout after the eviction":  {true, exit.Failed, 0, "timed out after 250ms. " + afterEviction},
		"Ctrl-C after the eviction":   {true, exit.Interrupted, 0, "interrupted. " + afterEviction},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			c := plugintest.NewCluster("demo-0", newVoter("demo-0", true), newVoter("demo-1", test.othersReady), newVoter("demo-2", true))
			sess := plugintest.NewSession(t, nil, c, &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Name: "demo-2", UID: "first"}})
			ctx, interrupt := context.WithCancel(t.Context())
			defer interrupt()
			if test.code == exit.Interrupted {
				interrupt() // The fake client ignores cancellation, so it takes effect after the first poll.
			}
			waitOptions := session.WaitOptions{Wait: true, Timeout: session.PollInterval / 2}
			err := restartMember(ctx, sess, restartOptions{WaitOptions: waitOptions}, c, "demo-2", []string{"demo-1", "demo-0"})
			plugintest.RequireExitCode(t, err, test.code)
			if err.Error() != test.want {
				t.Errorf("the error is %q, want %q", err, test.want)
			}
			if pods := plugintest.CountObjects(t, sess, &corev1.PodList{}); pods != test.pods {
				t.Errorf("there are %d pods, want %d", pods, test.pods)
			}
		})
	}
}

// newStalledCluster returns a session and a stalled cluster that has one member with a pod.
func newStalledCluster(t *testing.T, reason string, ready bool) (*session.Session, *v1alpha1.EtcdCluster) {
	c := plugintest.NewCluster("demo-0", newVoter("demo-0", ready))
	c.Status.Conditions = []metav1.Condition{plugintest.NewCondition(v1alpha1.ConditionStalled, metav1.ConditionTrue, reason, "Fix the cause.")}
	return plugintest.NewSession(t, nil, c, &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Name: "demo-0", UID: "first"}}), c
}

func TestRestartNeedsQuorum(t *testing.T) {
	for _, status := range []metav1.ConditionStatus{metav1.ConditionFalse, metav1.ConditionUnknown} {
		sess, c := newStalledCluster(t, "MembersUnreachable", false)
		c.Status.Conditions = []metav1.Condition{plugintest.NewCondition(v1alpha1.ConditionQuorumAvailable, status, "MembersUnreachable", "")}
		plugintest.RequireExitCode(t, restart(t.Context(), sess, c, restartOptions{force: true}, nil), exit.Stalled)
	}
}

// TestRestartWhileStalled verifies that a ready member is not evicted while a new pod would not start, and that other
// stalls allow a restart.
func TestRestartWhileStalled(t *testing.T) {
	for _, test := range []struct {
		reason string
		ready  bool
		pods   int
	}{
		{"Unschedulable", true, 1}, {"QuotaExceeded", true, 1}, {"PodRejected", true, 1},
		{"ImagePullFailed", true, 1}, {"MountFailed", true, 1}, {"PodCrashLooping", true, 1},
		{"Unschedulable", false, 0}, {"AwaitingApproval", true, 0}, {"NoSpace", true, 0}, {"SecretInvalid", true, 0},
	} {
		t.Run(fmt.Sprint(test), func(t *testing.T) {
			t.Parallel()
			sess, c := newStalledCluster(t, test.reason, test.ready)
			_ = restartMember(t.Context(), sess, restartOptions{WaitOptions: session.WaitOptions{Wait: true, Timeout: session.PollInterval / 2}}, c, "demo-0", nil)
			if pods := plugintest.CountObjects(t, sess, &corev1.PodList{}); pods != test.pods {
				t.Errorf("there are %d pods, want %d", pods, test.pods)
			}
		})
	}
}

// TestRestartShowsProgress verifies that restart prints why an evicted member is not ready, with or without a new pod.
func TestRestartShowsProgress(t *testing.T) {
	for name, test := range map[string]struct{ pod, message, want string }{
		"a new pod":            {"demo-0", "Its image cannot be pulled.", "Its image cannot be pulled."},
		"no pod":               {"other", "The quota is exceeded.", "The quota is exceeded."},
		"no message of member": {"demo-0", "", "QuorumLost: No member runs."},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			c := plugintest.NewCluster("", v1alpha1.MemberStatus{Name: "demo-0", Message: test.message})
			c.Status.Conditions = []metav1.Condition{plugintest.NewCondition(v1alpha1.ConditionReady, metav1.ConditionFalse, "QuorumLost", "No member runs.")}
			sess := plugintest.NewSession(t, nil, c, &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Name: test.pod, UID: "second"}})
			err := waitForRestart(t.Context(), sess, session.WaitOptions{Wait: true, Timeout: session.PollInterval}, c, "demo-0", "first", nil)
			plugintest.RequireExitCode(t, err, exit.Failed, "timed out")
			if out := fmt.Sprint(sess.Out); !strings.Contains(out, test.want) {
				t.Errorf("the output lacks %q: %s", test.want, out)
			}
		})
	}
}

// TestRestartWithoutPod verifies that the error suggests the status command, and that the members that were not
// restarted are listed.
func TestRestartWithoutPod(t *testing.T) {
	c := plugintest.NewCluster("demo-0", newVoter("demo-0", true), newVoter("demo-1", false))
	sess := plugintest.NewSession(t, nil, c)
	err := restartMember(t.Context(), sess, restartOptions{WaitOptions: session.WaitOptions{Wait: true}}, c, "demo-1", []string{"demo-0"})
	plugintest.RequireExitCode(t, err, exit.Failed, "demo-1 has no pod", "kubectl quorate status demo")
	if out := fmt.Sprint(sess.Out); !strings.Contains(out, "Not restarted: demo-1, demo-0.") {
		t.Errorf("the output is %q", out)
	}
}

// TestRestartOrder verifies that only the selected members restart, by descending ordinal with the leader last.
func TestRestartOrder(t *testing.T) {
	c := plugintest.NewCluster("demo-1", newVoter("demo-0", true), newVoter("demo-1", true), newVoter("demo-2", true))
	for selected, want := range map[string]string{"": "demo-2 demo-0 demo-1", "demo-1 demo-0": "demo-0 demo-1"} {
		order, err := restartOrder(c, strings.Fields(selected))
		if got := strings.Join(order, " "); err != nil || got != want {
			t.Errorf("selected %q: got order %q, %v", selected, got, err)
		}
	}
}
