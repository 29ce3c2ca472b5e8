//go:build e2e

package e2e

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/watch"
	"sigs.k8s.io/cli-utils/pkg/kstatus/status"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/operator/resource"
	"github.com/quorate/quorate/test/tier"
)

// TestStatusForGitOps verifies the kstatus result of every kind after each change. Flux and Helm use kstatus: they
// wait for Current and abort on Failed. An object must be InProgress until all work is done, become Current once, and
// be Failed only if a user must intervene.
func TestStatusForGitOps(t *testing.T) {
	tier.Declare(t, 125*tier.Seconds, tier.S3Server, tier.OlderPatch)
	t.Parallel()
	ns := newNamespace(t)
	recorder := ns.startKstatusRecorder()
	const inProgress, current, failed = status.InProgressStatus, status.CurrentStatus, status.FailedStatus
	ns.create(newBackupPVC(), newPVCStore())
	st := ns.startStoreServer("store")
	badCredentials := st.createBackupStore("wrong", st.withWrongCredentials())

	// Apply all objects at once, and the cluster last. The other objects wait for it.
	c := &cluster{ns, "demo"}
	c.createSchedule("yearly", "0 0 1 1 *", pvcStore)
	c.createBackup("first", pvcStore)
	recorder.waitForObserved("EtcdBackupSchedule/yearly", "EtcdBackup/first")
	c.createCluster("demo", 1, withVersion(previousPatchVersion))
	for _, name := range []string{"EtcdCluster/demo", "EtcdBackup/first", "EtcdBackupSchedule/yearly"} {
		recorder.waitForTransitions(name, inProgress, current)
	}
	c.createBackup("refused", badCredentials, withShortDeadline)
	w := c.startWriter("")

	c.scaleTo(3)
	recorder.waitForTransitions("EtcdCluster/demo", inProgress, current)
	c.update(withVersion(etcdVersion))
	recorder.waitForTransitions("EtcdCluster/demo", inProgress, current)
	c.deletePod(c.memberName(1))
	recorder.waitForTransitions("EtcdCluster/demo", inProgress, current)
	w.waitForWrites(50)
	w.verify(c.client())
	recorder.waitForTransitions("EtcdBackup/refused", inProgress, failed)

	c.createRestore("first", "preview", func(r *v1alpha1.EtcdRestore) { r.Spec.DryRun = true })
	recorder.waitForTransitions("EtcdRestore/preview", inProgress, current)
	c.createRestore("missing", "impossible")
	recorder.waitForTransitions("EtcdRestore/impossible", inProgress, failed)
	ns.remove(&v1alpha1.EtcdRestore{Name: "impossible"})
	c.createRestore("first", "back")
	recorder.waitForTransitions("EtcdRestore/back", inProgress, current)
	recorder.waitForTransitions("EtcdBackup/"+ns.waitForFirstBackup("yearly"), inProgress, current) // of the new timeline
	recorder.waitForTransitions("EtcdCluster/demo", inProgress, current)

	c.update(withHibernated(true))
	c.waitForHibernated()
	c.update(withHibernated(false))
	recorder.waitForTransitions("EtcdCluster/demo", inProgress, current)
	for name, transitions := range recorder.remainingTransitions() {
		t.Errorf("%s changed once more: %v", name, transitions)
	}

	// Without the cluster, the schedule waits again instead of failing, because it may have been applied first.
	ns.remove(c.object())
	ns.waitForDeletion(&v1alpha1.EtcdCluster{Name: "demo"})
	recorder.waitForTransitions("EtcdBackupSchedule/yearly", inProgress)
}

// kstatusRecorder records the kstatus transitions of the objects in a namespace.
type kstatusRecorder struct {
	ns          *namespace
	mu          sync.Mutex
	transitions map[string][]transition // not yet consumed by waitForTransitions
	lastStatus  map[string]status.Status
	// generations holds each object's status.observedGeneration.
	generations map[string]int64
}

// transition is a change of an object's kstatus result.
type transition struct {
	status status.Status
	detail string
}

func (v transition) String() string { return fmt.Sprintf("\n%s: %s", v.status, v.detail) }

// startKstatusRecorder watches all of Quorate's kinds until the test ends.
func (ns *namespace) startKstatusRecorder() *kstatusRecorder {
	ns.t.Helper()
	r := &kstatusRecorder{ns: ns, transitions: map[string][]transition{}, lastStatus: map[string]status.Status{}, generations: map[string]int64{}}
	for _, kind := range []string{v1alpha1.KindEtcdCluster, v1alpha1.KindEtcdBackup, v1alpha1.KindEtcdBackupSchedule, v1alpha1.KindEtcdRestore} {
		list := &unstructured.UnstructuredList{}
		list.SetGroupVersionKind(v1alpha1.GroupVersion.WithKind(kind + "List"))
		changes, err := testEnv.Watch(context.Background(), list, client.InNamespace(ns.name))
		must(ns.t, err)
		done := make(chan struct{})
		go func() {
			defer close(done)
			for e := range changes.ResultChan() {
				if o, ok := e.Object.(*unstructured.Unstructured); ok && e.Type != watch.Deleted {
					r.record(o)
				}
			}
		}()
		ns.t.Cleanup(func() {
			changes.Stop()
			<-done
		})
	}
	return r
}

// record computes the kstatus of an object from a watch event. If an EtcdCluster becomes Current, it also checks the pods.
func (r *kstatusRecorder) record(o *unstructured.Unstructured) {
	name := o.GetKind() + "/" + o.GetName()
	got, err := status.Compute(o)
	if err != nil {
		r.ns.t.Errorf("kstatus about %s: %v", name, err)
		return
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.generations[name], _, _ = unstructured.NestedInt64(o.Object, "status", "observedGeneration")
	if got.Status == r.lastStatus[name] {
		return
	}
	r.lastStatus[name] = got.Status
	message := got.Message
	if o.GetKind() == v1alpha1.KindEtcdCluster && got.Status == status.CurrentStatus {
		if err := checkPodsMatchSpec(o); err != nil {
			r.ns.t.Errorf("%s is Current too early: %v", name, err)
		}
	}
	r.transitions[name] = append(r.transitions[name],
		transition{got.Status, fmt.Sprintf("%s %s %v", time.Now().UTC().Format("15:04:05.000"), message, o.Object["status"])})
}

// checkPodsMatchSpec returns an error unless all requested pods exist, are ready, and run the requested version.
func checkPodsMatchSpec(o *unstructured.Unstructured) error {
	ctx, cancel := context.WithTimeout(context.Background(), shortTimeout)
	defer cancel()
	c, pods := &v1alpha1.EtcdCluster{}, &corev1.PodList{}
	if err := runtime.DefaultUnstructuredConverter.FromUnstructured(o.Object, c); err != nil {
		return err
	}
	if err := testEnv.List(ctx, pods, client.InNamespace(c.Namespace), client.MatchingLabels(resource.Selector(c.Name))); err != nil {
		return err
	}
	if len(pods.Items) != int(c.Spec.Replicas) {
		return fmt.Errorf("there are %d pods", len(pods.Items))
	}
	for _, p := range pods.Items {
		if err := checkPodReady(&p); err != nil {
			return fmt.Errorf("%s: %w", p.Name, err)
		}
		if image := p.Spec.Containers[0].Image; !strings.HasSuffix(image, c.Spec.Version) {
			return fmt.Errorf("%s runs %s", p.Name, image)
		}
	}
	return nil
}

// waitForObserved waits until the operator has written a status for each object.
func (r *kstatusRecorder) waitForObserved(names ...string) {
	r.ns.t.Helper()
	eventually(r.ns.t, mediumTimeout, fmt.Sprintf("the status of %v is written", names), func(context.Context) error {
		r.mu.Lock()
		defer r.mu.Unlock()
		for _, name := range names {
			if r.generations[name] < 1 {
				return fmt.Errorf("%s has observed generation %d", name, r.generations[name])
			}
		}
		return nil
	})
}

// waitForTransitions waits until the object has gone through exactly the given statuses, and consumes them.
func (r *kstatusRecorder) waitForTransitions(name string, want ...status.Status) {
	r.ns.t.Helper()
	eventually(r.ns.t, 4*longTimeout, fmt.Sprintf("kstatus says %v of %s", want, name), func(context.Context) error {
		r.mu.Lock()
		defer r.mu.Unlock()
		var got []status.Status
		for _, v := range r.transitions[name] {
			got = append(got, v.status)
		}
		if len(got) > len(want) || !slices.Equal(got, want[:len(got)]) {
			r.ns.t.Fatalf("kstatus of %s: want %v, got %v", name, want, r.transitions[name])
		}
		if len(got) < len(want) {
			return fmt.Errorf("got %v", r.transitions[name])
		}
		delete(r.transitions, name)
		return nil
	})
}

// remainingTransitions returns the transitions that waitForTransitions has not consumed.
func (r *kstatusRecorder) remainingTransitions() map[string][]transition {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.transitions
}
