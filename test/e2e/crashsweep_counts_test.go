//go:build e2e

package e2e

import (
	"context"
	"fmt"
	"maps"
	"sync"
	"testing"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/watch"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// objectCounter counts the creations and deletions in a namespace by object name.
type objectCounter struct {
	mu          sync.Mutex
	createdUIDs map[string]map[types.UID]bool
	deletedUIDs map[string]map[types.UID]bool
	podFailures map[string]string // failure description by name of the Job pod
	watchErr    error
}

// startObjectCounter watches the namespace until the test ends.
func (ns *namespace) startObjectCounter() *objectCounter {
	ns.t.Helper()
	c := &objectCounter{createdUIDs: map[string]map[types.UID]bool{}, deletedUIDs: map[string]map[types.UID]bool{}, podFailures: map[string]string{}}
	ctx, stop := context.WithCancel(context.Background())
	ns.t.Cleanup(stop)
	for _, kind := range trackedKinds {
		w, err := testEnv.Watch(ctx, kind.DeepCopyObject().(client.ObjectList), client.InNamespace(ns.name))
		if err != nil {
			ns.t.Fatalf("watch %T: %v", kind, err)
		}
		ns.t.Cleanup(w.Stop)
		go func() {
			for e := range w.ResultChan() {
				c.recordEvent(e)
			}
			c.mu.Lock()
			defer c.mu.Unlock()
			if ctx.Err() == nil {
				c.watchErr = fmt.Errorf("the watch of %T ended", kind)
			}
		}()
	}
	return c
}

func (c *objectCounter) recordEvent(e watch.Event) {
	o, ok := e.Object.(client.Object)
	if !ok {
		return
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	name := kindAndName(o)
	switch e.Type {
	case watch.Added:
		addUID(c.createdUIDs, name, o.GetUID())
	case watch.Deleted:
		addUID(c.deletedUIDs, name, o.GetUID())
	}
	if p, ok := o.(*corev1.Pod); ok && p.Labels[batchv1.JobNameLabel] != "" {
		if failure := podFailure(p); failure != "" {
			c.podFailures[p.Name] = failure
		}
	}
}

// failures returns the failure descriptions of Job pods. Each failed pod causes one extra creation.
func (c *objectCounter) failures() map[string]string {
	c.mu.Lock()
	defer c.mu.Unlock()
	return maps.Clone(c.podFailures)
}

func addUID(uidsByName map[string]map[types.UID]bool, name string, uid types.UID) {
	if uidsByName[name] == nil {
		uidsByName[name] = map[types.UID]bool{}
	}
	uidsByName[name][uid] = true
}

// summary returns the numbers of creations and deletions as text, by object name.
func (c *objectCounter) summary(t testing.TB) map[string]string {
	t.Helper()
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.watchErr != nil {
		t.Fatal(c.watchErr)
	}
	result := map[string]string{}
	for name, uids := range c.createdUIDs {
		result[name] = fmt.Sprintf("created %d, deleted %d", len(uids), len(c.deletedUIDs[name]))
	}
	return result
}
