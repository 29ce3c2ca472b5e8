// Command metrics writes docs/metrics.md from the code that declares the metrics: the operator's, the members' and etcd's.
//
//	metrics [-out FILE]
package main

import (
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
	_ "github.com/quorate/quorate/internal/member/control" // registers the members' metrics of the archive
	_ "github.com/quorate/quorate/internal/member/filter"  // registers the members' metrics of requests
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

Each member serves its metrics over HTTP on port 2381, at ` + "`/metrics`" + `, without authentication.
They include the standard metrics of a Go process, such as ` + "`process_resident_memory_bytes`" + `.

The label ` + "`user`" + ` is the [user's name in etcd](users.md#create-a-user), or the certificate's common name while authentication is off.
It is ` + "`(anonymous)`" + ` for a client without a user, and ` + "`(other)`" + ` once a member has seen 600 names.

`

const etcdSection = `
## etcd

Members serve etcd's own metrics at the same address.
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
	page := operatorSection + renderTable(operatorMetrics)
	for _, section := range []struct{ prefix, text string }{{"quorate_member_", membersSection}, {"etcd_", fmt.Sprintf(etcdSection, version.Version)}} {
		metrics, err := describeMetrics(selectCollectors(section.prefix))
		if err != nil {
			return err
		}
		if len(metrics) == 0 {
			return fmt.Errorf("hack/metrics/recorder has seen no metric with the prefix %s", section.prefix)
		}
		page += section.text + renderTable(metrics)
	}
	return os.WriteFile(out, []byte(page), 0o644)
}

// selectCollectors returns the registered collectors of the stable metrics with a prefix.
func selectCollectors(prefix string) []prometheus.Collector {
	return slices.DeleteFunc(slices.Clone(recorder.Collectors), func(c prometheus.Collector) bool {
		descriptions := make(chan *prometheus.Desc, 100)
		c.Describe(descriptions)
		m, err := parseDesc(<-descriptions)
		return err == nil && (!strings.HasPrefix(m.name, prefix) || strings.HasPrefix(m.name, "etcd_debugging_"))
	})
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
