package etcdline

import (
	"errors"

	"github.com/prometheus/client_golang/prometheus"
	dto "github.com/prometheus/client_model/go"
)

// FindMetric returns a metric that etcd has registered but does not export. It is described by one with the same name and help.
func FindMetric[Metric prometheus.Collector](like Metric) Metric {
	if registered, ok := errors.AsType[prometheus.AlreadyRegisteredError](prometheus.Register(like)); ok {
		return registered.ExistingCollector.(Metric)
	}
	return like
}

// ReadGauge returns the current value of a gauge.
func ReadGauge(gauge prometheus.Gauge) float64 {
	var metric dto.Metric
	_ = gauge.Write(&metric) // A gauge never fails.
	return metric.GetGauge().GetValue()
}
