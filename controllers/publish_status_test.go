//go:build envtest

package controllers

import (
	"slices"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/client-go/tools/events"

	"github.com/quorate/quorate/api/v1alpha1"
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

// collectEvents settles the cluster, and returns the type and the reason of each Event since the last call.
func (f *clusterFixture) collectEvents() (summaries []string) {
	f.settle(f.t, f.cluster)
	for queue := f.Recorder.(*events.FakeRecorder).Events; len(queue) > 0; {
		summaries = append(summaries, strings.Join(strings.Fields(<-queue)[:2], " "))
	}
	return summaries
}
