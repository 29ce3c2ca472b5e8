// Command metrics writes docs/metrics.md from the code that declares the metrics: the operator's, and etcd's, which members serve.
//
//	metrics [-out FILE]
package main

import (
	"errors"
	"flag"
	"fmt"
	"os"
	"slices"
	"strings"

	"github.com/prometheus/client_golang/prometheus"
	"go.etcd.io/etcd/api/v3/version"
	_ "go.etcd.io/etcd/server/v3/embed" // registers etcd's metrics

	"github.com/quorate/quorate/controllers"
	"github.com/quorate/quorate/hack/metrics/recorder"
)

const operatorSection = "<!-- Written by `make generate`. Change the code that declares the metrics. -->\n" + `# Metrics

[Observing a cluster](observe.md#metrics) explains how to collect the metrics, and describes the alerts and the dashboard.

## Operator

The operator serves these metrics over TLS on port 8443, at ` + "`/metrics`" + `.
Clients need the ClusterRole ` + "`quorate-metrics-reader`" + `.

Metrics with the prefix ` + "`quorate_cluster_`" + ` describe an EtcdCluster.
Metrics with the prefix ` + "`quorate_schedule_`" + ` describe an EtcdBackupSchedule.
The two backup metrics of a cluster also exist for an [external etcd](external-etcd.md) with a schedule, under the name external.SECRETNAME.
The labels ` + "`namespace`" + ` and ` + "`name`" + ` identify that object.
The operator also serves the [metrics of controller-runtime](https://book.kubebuilder.io/reference/metrics-reference).

`

const membersSection = `
## Members

Each member serves etcd's own metrics over HTTP on port 2381, at ` + "`/metrics`" + `, without authentication.
The table lists the metrics of etcd %s. Earlier minor versions lack some of them.
It omits the debugging metrics (` + "`etcd_debugging_...`" + `), because etcd may change them in any release.

`

func main() {
	out := flag.String("out", "docs/metrics.md", "file to write to")
	flag.Parse()
	if err := run(*out); err != nil {
		fmt.Fprintln(os.Stderr, "metrics:", err)
		os.Exit(1)
	}
}

func run(out string) error {
	operatorMetrics, err := describeMetrics(controllers.Metrics())
	if err != nil {
		return err
	}
	etcdMetrics, err := describeMetrics(slices.DeleteFunc(recorder.Collectors, isExcluded))
	if err != nil {
		return err
	}
	if len(etcdMetrics) == 0 {
		return errors.New("etcd has registered no metrics where hack/metrics/recorder sees it")
	}
	return os.WriteFile(out, []byte(operatorSection+renderTable(operatorMetrics)+fmt.Sprintf(membersSection, version.Version)+renderTable(etcdMetrics)), 0o644)
}

// isExcluded reports whether a collector is not one of etcd's stable metrics.
func isExcluded(c prometheus.Collector) bool {
	descriptions := make(chan *prometheus.Desc, 100)
	c.Describe(descriptions)
	m, err := parseDesc(<-descriptions)
	return err == nil && (!strings.HasPrefix(m.name, "etcd_") || strings.HasPrefix(m.name, "etcd_debugging_"))
}

func renderTable(metrics []metric) string {
	var text strings.Builder
	text.WriteString("| Metric | Type | Labels | Meaning |\n| --- | --- | --- | --- |\n")
	for _, m := range metrics {
		labels := ""
		if len(m.labels) > 0 {
			labels = "`" + strings.Join(m.labels, "`, `") + "`"
		}
		fmt.Fprintf(&text, "| `%s` | %s | %s | %s |\n", m.name, m.kind, labels, strings.ReplaceAll(m.help, "|", `\|`))
	}
	return text.String()
}
