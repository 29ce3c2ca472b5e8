package controllers

import (
	"context"
	"fmt"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/metrics"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/fleet"
)

// externalGauges holds the gaugeValues of each external etcd, by namespace and source name.
var externalGauges sync.Map

// fleetCollector builds the series of all clusters during a scrape. A cluster's series therefore end with its
// clusterState, and a reconcile never searches the series of other clusters.
type fleetCollector struct {
	reconciler *EtcdClusterReconciler
	startedAt  time.Time
}

// ExportMetrics exports the metrics of the clusters until ctx is done. Run it only on the leader, because a standby
// replica observes no cluster.
func (r *EtcdClusterReconciler) ExportMetrics(ctx context.Context) error {
	collector := fleetCollector{r, r.Observer.Now()}
	if err := metrics.Registry.Register(collector); err != nil {
		return fmt.Errorf("register the metrics of clusters: %w", err)
	}
	defer metrics.Registry.Unregister(collector)
	<-ctx.Done()
	return nil
}

// Describe implements prometheus.Collector.
func (fleetCollector) Describe(out chan<- *prometheus.Desc) {
	for _, desc := range collectedMetrics {
		out <- desc
	}
}

// Collect implements prometheus.Collector.
func (f fleetCollector) Collect(out chan<- prometheus.Metric) {
	for name, kept := range f.reconciler.clusters.all() {
		for _, m := range kept.metrics.snapshot(name) {
			out <- m
		}
	}
	for name, gauges := range externalGauges.Range {
		for _, m := range gauges.(gaugeValues).withName(name.(types.NamespacedName)) {
			out <- m
		}
	}
	out <- constGauge(metricBudgetUsage, f.reconciler.CacheBudget.usage())
	f.collectTotals(out)
}

// collectTotals starts from the cached EtcdClusters, so that it includes those that no reconcile has reached.
func (f fleetCollector) collectTotals(out chan<- prometheus.Metric) {
	r, list := f.reconciler, &v1alpha1.EtcdClusterList{}
	ctx, cancel := context.WithTimeout(context.Background(), 5*time.Second)
	defer cancel()
	if err := r.Client.List(ctx, list, client.UnsafeDisableDeepCopy); err != nil {
		out <- prometheus.NewInvalidMetric(metricClusters, err)
		return
	}
	counts, oldest := map[fleet.State]int{}, 0.0
	for i := range list.Items {
		c := &list.Items[i]
		if c.DeletionTimestamp != nil || !r.isResponsible(nil, c) {
			continue
		}
		age := f.observationAge(c).Seconds()
		out <- constGauge(metricObservationAge, age, c.Namespace, c.Name)
		oldest = max(oldest, age)
		counts[fleet.StateOf(c)]++
	}
	for _, state := range fleet.States {
		out <- constGauge(metricClusters, float64(counts[state]), string(state))
	}
	out <- constGauge(metricOldestObservation, oldest)
}

// observationAge counts from the cluster's creation or the collector's start, if there was no observation since.
func (f fleetCollector) observationAge(c *v1alpha1.EtcdCluster) time.Duration {
	now := f.reconciler.Observer.Now()
	age := min(now.Sub(f.startedAt), now.Sub(c.CreationTimestamp.Time))
	if kept := f.reconciler.clusters.find(client.ObjectKeyFromObject(c)); kept != nil {
		age = min(age, now.Sub(kept.metrics.lastObservation()))
	}
	return max(age, 0)
}

func constGauge(desc *prometheus.Desc, value float64, labelValues ...string) prometheus.Metric {
	return prometheus.MustNewConstMetric(desc, prometheus.GaugeValue, value, labelValues...)
}
