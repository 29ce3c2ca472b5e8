package catchup

import (
	"sync/atomic"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/quorate/quorate/internal/member/etcdline"
)

var (
	historyEvents = prometheus.NewCounter(prometheus.CounterOpts{
		Name: "quorate_member_catch_up_events_total", Help: "Events that this member has read from its history for watches that were behind.",
	})
	etcdEvents = etcdline.FindMetric(prometheus.NewCounter(prometheus.CounterOpts{
		Name: "etcd_debugging_mvcc_events_total", Help: "Total number of events sent by this member.",
	}))

	watchesBehind atomic.Int64
)

func init() {
	// etcd overwrites its gauge of slow watchers, so the watches that are behind here are added when it is read.
	options := prometheus.GaugeOpts{Name: "etcd_debugging_mvcc_slow_watcher_total", Help: "Total number of unsynced slow watchers."}
	behindInEtcd := etcdline.FindMetric(prometheus.NewGauge(options))
	prometheus.Unregister(behindInEtcd)
	prometheus.MustRegister(historyEvents, prometheus.NewGaugeFunc(options, func() float64 {
		return etcdline.ReadGauge(behindInEtcd) + float64(watchesBehind.Load())
	}))
}
