//go:build envtest

package controllers

import (
	"context"
	"errors"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/operator/plan/action"
)

// staleClient simulates a stale cache by modifying every object that it reads.
type staleClient struct {
	client.Client
	makeStale func(any)
}

func (c staleClient) Get(ctx context.Context, key client.ObjectKey, o client.Object, opts ...client.GetOption) error {
	err := c.Client.Get(ctx, key, o, opts...)
	c.makeStale(o)
	return err
}

func (c staleClient) List(ctx context.Context, list client.ObjectList, opts ...client.ListOption) error {
	err := c.Client.List(ctx, list, opts...)
	c.makeStale(list)
	return err
}

// TestStaleCacheDecidesNothing verifies that a stale cache never causes the removal of a member, because deletions and
// membership changes are confirmed against the API server.
func TestStaleCacheDecidesNothing(t *testing.T) {
	t.Parallel()
	oldSpec := func(o any) {
		if c, ok := o.(*v1alpha1.EtcdCluster); ok {
			c.Spec.Replicas = 1
		}
	}
	oldPVC := func(o any) { // a terminating PVC that has since been replaced
		if pvcs, ok := o.(*corev1.PersistentVolumeClaimList); ok {
			pvcs.Items[2].DeletionTimestamp = new(metav1.Now())
		}
	}
	for name, makeStale := range map[string]func(any){"spec": oldSpec, "PVCs": oldPVC} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			f := newClusterFixture(t, 3, nil)
			f.Client = staleClient{f.Client, makeStale}
			f.Observer.Cached = f.Client
			cached := getCluster(t, f.cluster)
			makeStale(cached)
			planned, err := f.EtcdClusterReconciler.observeAndPlan(t.Context(), f.Observer, cached)
			if err != nil || action.Describe(planned.decision.Action).AllowCached {
				t.Fatalf("invalid test setup: the decision on stale data is %+v, %v", planned.decision, err)
			}
			before := f.writes.Load()
			result, err := f.Reconcile(t.Context(), requestFor(f.cluster))
			if err != nil || result.RequeueAfter != conflictRetryDelay {
				t.Errorf("got %+v, %v", result, err)
			}
			if n := f.writes.Load() - before; n != 0 || len(f.etcd.Calls()) != 0 {
				t.Errorf("got %d writes and the etcd calls %v, want none", n, f.etcd.Calls())
			}
		})
	}
}

// TestConfirmedActionIsPerformed verifies that an action is performed once if the live state leads to the same decision.
func TestConfirmedActionIsPerformed(t *testing.T) {
	t.Parallel()
	f := newClusterFixture(t, 3, nil)
	f.scale(1)
	f.reconcile(t, f.cluster)
	if label := f.getPod(2).Labels[v1alpha1.LabelServing]; label != "false" {
		t.Fatalf("demo-2 has the serving label %q", label)
	}
	if label := f.getPod(1).Labels[v1alpha1.LabelServing]; label != "true" {
		t.Fatalf("demo-1 has the serving label %q", label)
	}
}

// TestNoActionIsNotConfirmed verifies that a reconcile without an action asks each agent once, and reads from the cache.
func TestNoActionIsNotConfirmed(t *testing.T) {
	t.Parallel()
	f := newClusterFixture(t, 3, nil)
	f.Observer = f.Observer.WithExtendedTimeout() // A timeout would cause a second observation.
	f.Observer.Live = failingReader{apiServer}
	f.agents[0].Requests.Store(0)
	f.reconcile(t, f.cluster)
	if n := f.agents[0].Requests.Load(); n != 1 {
		t.Errorf("got %d observations, want 1", n)
	}
}

// TestClusterDeletedBeforeConfirmation verifies that nothing is written if the cluster is deleted between the two
// observations.
func TestClusterDeletedBeforeConfirmation(t *testing.T) {
	t.Parallel()
	f := newClusterFixture(t, 3, nil)
	f.scale(1)
	f.Observer.Live = clusterNotFoundReader{apiServer}
	f.wantWrites(t, 0, "a deleted cluster", func() { f.reconcile(t, f.cluster) })
}

// TestHandoverBeforeConfirmation verifies that the former operator writes nothing if only its second observation
// shows the handover.
func TestHandoverBeforeConfirmation(t *testing.T) {
	t.Parallel()
	f := newClusterFixture(t, 3, nil)
	f.scale(1) // Only an action is confirmed.
	c := getCluster(t, f.cluster)
	c.Status.Operator = "system/b"
	updateStatus(t, c)
	f.Client = staleClient{f.Client, func(o any) {
		if c, ok := o.(*v1alpha1.EtcdCluster); ok {
			c.Status.Operator = f.Observer.Self
		}
	}}
	f.wantWrites(t, 0, "a cluster of another operator", func() { f.reconcile(t, f.cluster) })
}

// clusterNotFoundReader returns NotFound for every EtcdCluster.
type clusterNotFoundReader struct{ client.Reader }

func (r clusterNotFoundReader) Get(ctx context.Context, key client.ObjectKey, o client.Object, opts ...client.GetOption) error {
	if _, ok := o.(*v1alpha1.EtcdCluster); ok {
		key.Name = "no-such-cluster"
	}
	return r.Reader.Get(ctx, key, o, opts...)
}

// TestLiveReadFails verifies that the reconcile fails if the confirming observation fails.
func TestLiveReadFails(t *testing.T) {
	t.Parallel()
	f := newClusterFixture(t, 3, nil)
	f.scale(1)
	f.Observer.Live = failingReader{apiServer}
	_, err := f.Reconcile(t.Context(), requestFor(f.cluster))
	if err == nil || errors.Is(err, context.Canceled) {
		t.Errorf("got %v", err)
	}
	if label := f.getPod(2).Labels[v1alpha1.LabelServing]; label != "true" {
		t.Errorf("demo-2 has the serving label %q", label)
	}
}
