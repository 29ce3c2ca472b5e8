//go:build envtest

package controllers

import (
	"slices"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/tools/events"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/operator/plan/action"
	"github.com/quorate/quorate/internal/operator/plan/decision"
	"github.com/quorate/quorate/internal/operator/status"
)

// TestEventsTellChangesFromFaults verifies that a deleted Service causes a Warning with the reason Repairing, and that
// a spec change causes neither.
func TestEventsTellChangesFromFaults(t *testing.T) {
	t.Parallel()
	f := newClusterFixture(t, 3, nil)
	f.collectEvents()
	remove(t, getAs[corev1.Service](t, keyIn(f.cluster, "demo-client")))
	if got := f.collectEvents(); !slices.Contains(got, "Warning Repairing") {
		t.Errorf("after the Service was deleted: %q", got)
	}
	f.updateCluster(func(c *v1alpha1.EtcdCluster) { c.Spec.Replicas = 5 })
	got := f.collectEvents()
	isFault := func(e string) bool { return strings.HasPrefix(e, "Warning") || strings.HasSuffix(e, "Repairing") }
	if !slices.Contains(got, "Normal UpdatingObjects") || slices.ContainsFunc(got, isFault) {
		t.Errorf("after the spec was changed: %q", got)
	}
}

// TestEventHasNoPartOfCommand verifies that a message that is too long for an Event is never cut within a command.
func TestEventHasNoPartOfCommand(t *testing.T) {
	t.Parallel()
	recorder := events.NewFakeRecorder(1)
	const first, second = "`kubectl delete pod a`", "`kubectl delete pvc data-demo-10 && kubectl delete pod demo-10`"
	for length := 900; length < 1030; length++ {
		text := strings.Repeat("x", length) + " Run " + first + ". Or run " + second + "."
		Operator{Recorder: recorder}.recordEvent(&corev1.Pod{}, nil, false, "Test", "Test", text)
		note := strings.TrimPrefix(<-recorder.Events, "Normal Test ")
		rest := strings.NewReplacer(first, "", second, "").Replace(note)
		if len(note) > 1024 || strings.Contains(rest, "`") || len(text) <= 1024 && note != text || len(note) < 900 {
			t.Fatalf("a message of %d bytes gives an Event of %d bytes: %s", len(text), len(note), strings.TrimLeft(note, "x"))
		}
	}
}

// TestActionsSaveStatusWrites verifies that a changed diagnosis, like the message that it repeats, does not count as a change between actions.
func TestActionsSaveStatusWrites(t *testing.T) {
	t.Parallel()
	statusAfter := func(step string) v1alpha1.EtcdClusterStatus {
		d := decision.Act(action.RecreateStatefulSet{}, "Test", step).Advise(advice.ShowEvents)
		return status.ForCluster(status.View{Decision: *d}, nil, metav1.Unix(1, 0))
	}
	if a, b := statusAfter("First step."), statusAfter("Second step."); !equalExceptMessages(a, b) || len(a.Diagnoses) == 0 {
		t.Errorf("these statuses count as different: %+v\n%+v", a, b)
	}
}

// collectEvents settles the cluster, and returns the type and the reason of each Event since the last call.
func (f *clusterFixture) collectEvents() (summaries []string) {
	f.settle(f.t, f.cluster)
	for queue := f.Recorder.(*events.FakeRecorder).Events; len(queue) > 0; {
		summaries = append(summaries, strings.Join(strings.Fields(<-queue)[:2], " "))
	}
	return summaries
}
