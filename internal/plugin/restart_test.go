package plugin

import (
	"context"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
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
			err := k.restart(ctx, waiting{wait: true, timeout: pollInterval / 2}, c, "demo-2", []string{"demo-1", "demo-0"})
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
