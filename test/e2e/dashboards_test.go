//go:build e2e

package e2e

import (
	"context"
	"encoding/json"
	"fmt"
	"net/url"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/test/tier"
)

// dashboard holds the variables and the queries of a Grafana dashboard.
type dashboard struct {
	Templating struct {
		List []struct {
			Type, Name string
			Query      json.RawMessage
		}
	}
	Panels []struct {
		Title   string
		Targets []struct{ Expr string }
	}
}

// TestDashboards verifies that every dashboard query returns data and that a stalled cluster fires its alert. A real
// Prometheus scrapes the operator and the members, configured from config/monitoring by the Prometheus operator's code.
func TestDashboards(t *testing.T) {
	tier.Declare(t, 70*tier.Seconds, tier.Kubelets, tier.S3Server)
	t.Parallel()
	ns := newNamespace(t)
	server := ns.startPrometheus()
	ns.createCluster("stuck", 1, withBootstrapFrom(v1alpha1.BackupSelector{BackupName: "missing"}))
	st := ns.startStore("store")
	c := ns.createReadyCluster("demo", 3)
	etcd := c.client()
	openWatch(t, etcd, "watched")
	c.createSchedule("nightly", "0 0 29 2 *", st.name, func(o *v1alpha1.EtcdBackupSchedule) {
		o.Spec.Immediate, o.Spec.Drill, o.Spec.Archive = true, &v1alpha1.BackupDrill{}, &v1alpha1.Archive{}
	})

	text, err := os.ReadFile(testEnv.repoPath("config/monitoring/dashboard/quorate.json"))
	must(t, err)
	var d dashboard
	must(t, json.Unmarshal(text, &d))
	variables := server.resolveVariables(d, map[string]string{"namespace": ns.name, "name": c.name})
	queries := 0
	for _, panel := range d.Panels {
		for _, target := range panel.Targets {
			queries++
			query := variables.Replace(target.Expr)
			// The backup and its drill take a while.
			eventually(t, 2*longTimeout, panel.Title+" has data: "+query, func(ctx context.Context) error {
				if _, err := etcd.Put(ctx, "during", query); err != nil { // rate queries need traffic
					return err
				}
				return server.checkHasData(ctx, query)
			})
		}
	}
	if queries < 12 {
		t.Errorf("the dashboard has only %d queries", queries)
	}
	eventually(t, longTimeout, "the alert for the cluster that is stuck", func(ctx context.Context) error {
		return server.checkHasData(ctx, fmt.Sprintf(`ALERTS{alertname="QuorateClusterStalled", alertstate="firing", namespace=%q, name="stuck"}`, ns.name))
	})
}

var labelValuesPattern = regexp.MustCompile(`^label_values\((.+), (\w+)\)$`)

// resolveVariables returns a replacer for the dashboard's variables. It waits until each variable's query offers the
// given value.
func (p *prometheus) resolveVariables(d dashboard, values map[string]string) *strings.Replacer {
	p.t.Helper()
	pairs := []string{"$__rate_interval", "1m"}
	for _, v := range d.Templating.List {
		if v.Type != "query" {
			continue
		}
		var query struct{ Query string }
		must(p.t, json.Unmarshal(v.Query, &query))
		match := labelValuesPattern.FindStringSubmatch(strings.NewReplacer(pairs...).Replace(query.Query))
		if match == nil || values[v.Name] == "" {
			p.t.Fatalf("the variable %s asks for %q, which this test does not know", v.Name, query.Query)
		}
		eventually(p.t, mediumTimeout, fmt.Sprintf("$%s offers %s", v.Name, values[v.Name]), func(ctx context.Context) error {
			var labelValues []string
			err := p.callAPI(ctx, "label/"+match[2]+"/values", url.Values{"match[]": {match[1]}}, &labelValues)
			if err != nil || !slices.Contains(labelValues, values[v.Name]) {
				return fmt.Errorf("it offers %q (%w)", labelValues, err)
			}
			return nil
		})
		pairs = append(pairs, "$"+v.Name, values[v.Name])
	}
	return strings.NewReplacer(pairs...)
}
