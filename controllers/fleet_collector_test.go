//go:build envtest

package controllers

import (
	"strings"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/advice"
)

// scrape returns the value of each series. The key is the name and the label values, in the order of the label names.
func (o *testOperator) scrape(t *testing.T, startedAt time.Time) map[string]float64 {
	t.Helper()
	registry := prometheus.NewPedanticRegistry()
	registry.MustRegister(append(globalMetrics(), fleetCollector{o.EtcdClusterReconciler, startedAt})...)
	families, err := registry.Gather()
	if err != nil {
		t.Fatal(err)
	}
	values := map[string]float64{}
	for _, f := range families {
		for _, m := range f.GetMetric() {
			key := f.GetName()
			for _, label := range m.GetLabel() {
				key += " " + label.GetValue()
			}
			values[key] = m.GetGauge().GetValue() + m.GetCounter().GetValue()
		}
	}
	return values
}

// readGauge returns the value of an object's gauge, or -1 if the series does not exist.
func (o *testOperator) readGauge(t *testing.T, object client.Object, name string) float64 {
	t.Helper()
	defer func(original client.Client) { o.Client = original }(o.Client)
	o.Client = client.NewNamespacedClient(o.Client, object.GetNamespace()) // Without a cache, listing the clusters of all tests takes seconds.
	if value, found := o.scrape(t, time.Now())[name+" "+object.GetName()+" "+object.GetNamespace()]; found {
		return value
	}
	return -1
}

// TestFleetMetrics follows the metrics of a Ready cluster, one that is never reconciled, and one of another operator.
func TestFleetMetrics(t *testing.T) {
	t.Parallel()
	f := newClusterFixture(t, 3, nil)
	namespace, startedAt := f.cluster.Namespace, time.Now().Add(time.Minute)
	now := startedAt.Add(time.Minute)
	f.Client, f.Observer.Now = client.NewNamespacedClient(f.Client, namespace), func() time.Time { return now }
	for name, annotations := range map[string]map[string]string{"waiting": nil, "foreign": {v1alpha1.AnnotationOperator: "system/b"}} {
		create(t, &v1alpha1.EtcdCluster{Namespace: namespace, Name: name, Annotations: annotations, Spec: f.cluster.Spec})
	}
	f.reconcile(t, f.cluster)
	now = now.Add(7 * time.Second)
	got, demo := f.scrape(t, startedAt), " demo "+namespace
	for key, want := range map[string]float64{
		"quorate_clusters Ready":                                1,
		"quorate_clusters Unknown":                              1,
		"quorate_clusters NoQuorum":                             0,
		"quorate_oldest_observation_age_seconds":                67,
		"quorate_cluster_observation_age_seconds" + demo:        7,
		"quorate_cluster_ready" + demo:                          1,
		"quorate_cluster_quorum_margin" + demo:                  1,
		"quorate_cluster_members true" + demo + " Voter":        2,
		"quorate_cluster_database_size_bytes demo-2" + demo:     0,
		"quorate_cluster_actions_total AcquireOwnership" + demo: 1,
	} {
		if value, found := got[key]; !found || value != want {
			t.Errorf("%s is %v (found: %t), want %v", key, value, found, want)
		}
	}
	remove(t, f.cluster)
	f.reconcile(t, f.cluster)
	for key := range f.scrape(t, startedAt) {
		if strings.Contains(key, demo) {
			t.Errorf("%s outlives its cluster", key)
		}
	}
}

// TestMetricsOverBudget verifies that a cluster that is no longer managed is not exported as ready, and that its
// deletion leaves nothing behind.
func TestMetricsOverBudget(t *testing.T) {
	t.Parallel()
	f := newClusterFixture(t, 1, nil)
	f.CacheBudget.tryReserve(objectIDOf(f.getPod(0)), maxObjectBytes+1)
	want := func(wantReady, wantStalled float64) {
		t.Helper()
		reconcileOnce(t, newFairReconciler(f, f.CacheBudget, f.reportOverBudget), f.cluster)
		ready, stalled := f.readGauge(t, f.cluster, "quorate_cluster_ready"), f.readGauge(t, f.cluster, "quorate_cluster_stalled")
		if ready != wantReady || stalled != wantStalled {
			t.Fatalf("ready is %v and stalled is %v, want %v and %v", ready, stalled, wantReady, wantStalled)
		}
		f.wantConnections(0)
	}
	want(0, 1)
	f.wantWrites(t, 0, "the same report", func() { want(0, 1) })
	if d := getCluster(t, f.cluster).Status.Diagnoses; len(d) != 1 || d[0].Advice[0].Name != advice.RaiseOperatorMemory.Name {
		t.Errorf("the diagnoses are %+v", d)
	}
	remove(t, f.cluster)
	want(-1, -1)
}
