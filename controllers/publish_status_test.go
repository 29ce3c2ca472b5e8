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

// What a person asks for is neither a Warning nor a repair. A deleted Service is both.
func TestEventsTellChangesFromFaults(t *testing.T) {
	t.Parallel()
	f := newFormed(t, 3, nil)
	f.newEvents()
	remove(t, getAs[corev1.Service](t, keyIn(f.c, "demo-client")))
	if told := f.newEvents(); !slices.Contains(told, "Warning Repairing") {
		t.Errorf("after the Service was deleted: %q", told)
	}
	f.edit(func(c *v1alpha1.EtcdCluster) { c.Spec.Replicas = 5 })
	told := f.newEvents()
	fault := func(e string) bool { return strings.HasPrefix(e, "Warning") || strings.HasSuffix(e, "Repairing") }
	if !slices.Contains(told, "Normal UpdatingObjects") || slices.ContainsFunc(told, fault) {
		t.Errorf("after the spec was changed: %q", told)
	}
}

// newEvents settles the cluster, and returns type and reason of each Event since the last call.
func (f *formed) newEvents() (told []string) {
	f.settle(f.t, f.c)
	for all := f.Recorder.(*events.FakeRecorder).Events; len(all) > 0; {
		told = append(told, strings.Join(strings.Fields(<-all)[:2], " "))
	}
	return told
}
