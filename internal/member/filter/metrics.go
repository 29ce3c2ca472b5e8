package filter

import (
	"github.com/prometheus/client_golang/prometheus"
)

var (
	requestsTotal = prometheus.NewCounterVec(prometheus.CounterOpts{
		Name: "quorate_member_user_requests_total", Help: "Requests of a user, including refused ones. Each message on a stream is a request.",
	}, []string{"user"})
	writtenBytesTotal = prometheus.NewCounterVec(prometheus.CounterOpts{
		Name: "quorate_member_user_written_bytes_total", Help: "Size of a user's writes that this member has passed to etcd.",
	}, []string{"user"})
	readBytesTotal = prometheus.NewCounterVec(prometheus.CounterOpts{
		Name: "quorate_member_user_read_bytes_total", Help: "Size of the keys and values that this member has sent to a user, in responses and events.",
	}, []string{"user"})
	requestSecondsTotal = prometheus.NewCounterVec(prometheus.CounterOpts{
		Name: "quorate_member_user_request_seconds_total", Help: "Time that etcd has worked for a user's requests, without their waits for the disk or for others.",
	}, []string{"user"})
	grantedLeasesTotal = prometheus.NewCounterVec(prometheus.CounterOpts{
		Name: "quorate_member_user_granted_leases_total", Help: "Leases that were granted to a user through this member.",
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
	continuedPages = prometheus.NewCounter(prometheus.CounterOpts{
		Name: "quorate_member_continued_pages_total", Help: "Pages of lists that this member has served without counting the remaining keys again.",
	})
)

// userCounters are those whose only label is user.
var userCounters = []*prometheus.CounterVec{requestsTotal, writtenBytesTotal, readBytesTotal, requestSecondsTotal, grantedLeasesTotal, blockingSecondsTotal}

func init() {
	prometheus.MustRegister(openWatches, refusalsTotal, requestDuration, continuedPages)
	for _, counter := range userCounters {
		prometheus.MustRegister(counter)
	}
}
