package filter

import (
	"errors"

	"github.com/prometheus/client_golang/prometheus"
)

var (
	requestsTotal = prometheus.NewCounterVec(prometheus.CounterOpts{
		Name: "quorate_member_user_requests_total", Help: "Requests of a user, including refused ones. Each message on a stream is a request.",
	}, []string{"user"})
	writtenBytesTotal = prometheus.NewCounterVec(prometheus.CounterOpts{
		Name: "quorate_member_user_written_bytes_total", Help: "Size of a user's writes that this member has passed to etcd.",
	}, []string{"user"})
	blockingSecondsTotal = prometheus.NewCounterVec(prometheus.CounterOpts{
		Name: "quorate_member_user_blocking_seconds_total", Help: "Estimated time for which a user's costly requests make all writes wait.",
	}, []string{"user"})
	openWatches = prometheus.NewGaugeVec(prometheus.GaugeOpts{
		Name: "quorate_member_user_watches", Help: "Open watches of a user.",
	}, []string{"user"})
	refusalsTotal = prometheus.NewCounterVec(prometheus.CounterOpts{
		Name: "quorate_member_user_refusals_total", Help: "Requests of a user that a check of the request filter has refused.",
	}, []string{"user", "check"})
	requestDuration = prometheus.NewHistogramVec(prometheus.HistogramOpts{
		Name: "quorate_member_request_duration_seconds", Help: "Time that etcd took for a read or a write of keys. It excludes waits for a limit.",
		Buckets: prometheus.ExponentialBuckets(0.00025, 2, 16),
	}, []string{"kind"})
)

func init() {
	prometheus.MustRegister(requestsTotal, writtenBytesTotal, blockingSecondsTotal, openWatches, refusalsTotal, requestDuration)
}

// findEtcdMetric returns a metric that etcd has registered but does not export. It is described by one with the same name and help.
func findEtcdMetric[Metric prometheus.Collector](like Metric) Metric {
	if registered, ok := errors.AsType[prometheus.AlreadyRegisteredError](prometheus.Register(like)); ok {
		return registered.ExistingCollector.(Metric)
	}
	return like
}
