package plugin

import (
	"context"
	"fmt"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/v1alpha1"
)

// TestRestartStopsWaiting: after a timeout or Ctrl-C, the message says whether the member was evicted. It never promises
// that the member returns: here nothing recreates its pod.
func TestRestartStopsWaiting(t *testing.T) {
	const before = "Not restarted: demo-2, demo-1, demo-0."
	const after = "demo-2 was evicted, but its restart is not confirmed yet. Check `kubectl quorate status demo`. Not restarted: demo-1, demo-0."
	for name, test := range map[string]struct {
		othersReady bool
		code, pods  int
		want        string
	}{
		"timeout before the eviction": {false, exitFailed, 1, "timed out after 250ms. " + before},
		"Ctrl-C before the eviction":  {false, exitInterrupted, 1, "interrupted. " + before},
		"timeout after the eviction":  {true, exitFailed, 0, "timed out after 250ms. " + after},
		"Ctrl-C after the eviction":   {true, exitInterrupted, 0, "interrupted. " + after},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			c := clusterOf("demo-0", voter("demo-0", true), voter("demo-1", test.othersReady), voter("demo-2", true))
			k := fakeKube(t, nil, c, &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Name: "demo-2", UID: "first"}})
			ctx, interrupt := context.WithCancel(t.Context())
			defer interrupt()
			if test.code == exitInterrupted {
				interrupt() // the fake client ignores it, so it takes effect at the first pause
			}
			err := k.restart(ctx, restartOptions{waiting: waiting{wait: true, timeout: pollInterval / 2}}, c, "demo-2", []string{"demo-1", "demo-0"})
			wantError(t, err, test.code)
			if err.Error() != test.want {
				t.Errorf("the error is %q, want %q", err, test.want)
			}
			if pods := count(t, k, &corev1.PodList{}); pods != test.pods {
				t.Errorf("there are %d pods, want %d", pods, test.pods)
			}
		})
	}
}

// stalledCluster has one member with a pod, and is stalled for a reason.
func stalledCluster(t *testing.T, reason string, ready bool) (*kube, *v1alpha1.EtcdCluster) {
	c := clusterOf("demo-0", voter("demo-0", ready))
	c.Status.Conditions = []metav1.Condition{condition(v1alpha1.ConditionStalled, metav1.ConditionTrue, reason, "Fix the cause.")}
	return fakeKube(t, nil, c, &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Name: "demo-0", UID: "first"}}), c
}

// TestRestartWhileStalled: a ready member is not evicted while a new pod would not start. Other stalls allow a restart.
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
			k, c := stalledCluster(t, test.reason, test.ready)
			_ = k.restart(t.Context(), restartOptions{waiting: waiting{wait: true, timeout: pollInterval / 2}}, c, "demo-0", nil)
			if pods := count(t, k, &corev1.PodList{}); pods != test.pods {
				t.Errorf("there are %d pods, want %d", pods, test.pods)
			}
		})
	}
}

// TestRestartShowsProgress: after the eviction, it prints why the member is not ready, with or without a new pod.
func TestRestartShowsProgress(t *testing.T) {
	for name, test := range map[string]struct{ pod, message, want string }{
		"a new pod":            {"demo-0", "Its image cannot be pulled.", "Its image cannot be pulled."},
		"no pod":               {"other", "The quota is exceeded.", "The quota is exceeded."},
		"no message of member": {"demo-0", "", "QuorumLost: No member runs."},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			c := clusterOf("", v1alpha1.MemberStatus{Name: "demo-0", Message: test.message})
			c.Status.Conditions = []metav1.Condition{condition(v1alpha1.ConditionReady, metav1.ConditionFalse, "QuorumLost", "No member runs.")}
			k := fakeKube(t, nil, c, &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Name: test.pod, UID: "second"}})
			wantError(t, k.awaitRestarted(t.Context(), waiting{wait: true, timeout: pollInterval}, c, "demo-0", "first", nil), exitFailed, "timed out")
			if out := fmt.Sprint(k.Out); !strings.Contains(out, test.want) {
				t.Errorf("the output lacks %q: %s", test.want, out)
			}
		})
	}
}

// TestRestartWithoutPod: the error says where to look, and the members that were not restarted are listed.
func TestRestartWithoutPod(t *testing.T) {
	c := clusterOf("demo-0", voter("demo-0", true), voter("demo-1", false))
	k := fakeKube(t, nil, c)
	err := k.restart(t.Context(), restartOptions{waiting: waiting{wait: true}}, c, "demo-1", []string{"demo-0"})
	wantError(t, err, exitFailed, "demo-1 has no pod", "kubectl quorate status demo")
	if out := fmt.Sprint(k.Out); !strings.Contains(out, "Not restarted: demo-1, demo-0.") {
		t.Errorf("the output is %q", out)
	}
}
