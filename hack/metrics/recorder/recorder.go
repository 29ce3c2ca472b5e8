// Package recorder records the metrics that other packages, such as etcd's, register during initialization.
//
// Go initializes packages in the order of their import paths, as far as their dependencies allow, so this package is
// initialized after the Prometheus client and before go.etcd.io. If that order changes, hack/metrics finds no etcd
// metrics and fails.
package recorder

import "github.com/prometheus/client_golang/prometheus"

// Collectors are the metrics that were registered.
var Collectors []prometheus.Collector

func init() { prometheus.DefaultRegisterer = recorder{prometheus.DefaultRegisterer} }

type recorder struct{ prometheus.Registerer }

func (r recorder) Register(c prometheus.Collector) error {
	Collectors = append(Collectors, c)
	return r.Registerer.Register(c)
}

func (r recorder) MustRegister(collectors ...prometheus.Collector) {
	Collectors = append(Collectors, collectors...)
	r.Registerer.MustRegister(collectors...)
}
