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
)

// dashboard is what Grafana asks a Prometheus for.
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

// TestDashboards: a real Prometheus collects from operator and members as config/monitoring says, through the Prometheus
// operator's own code. Every query of the dashboard then returns data, and a cluster that waits for a person raises its alert.
func TestDashboards(t *testing.T) {
	t.Parallel()
	s := newSpace(t)
	server := s.prometheus()
	s.etcd("stuck", 1, beginningWith(v1alpha1.RestoreSource{BackupName: "missing"}))
	st := s.store("store")
	c := s.readyEtcd("demo", 3)
	etcd := c.client()
	c.schedule("nightly", "0 0 29 2 *", st.at(), func(o *v1alpha1.EtcdBackupSchedule) {
		o.Spec.Immediate, o.Spec.Drill = true, &v1alpha1.BackupDrill{}
	})

	text, err := os.ReadFile(world.path("config/monitoring/dashboard/quorate.json"))
	must(t, err)
	var d dashboard
	must(t, json.Unmarshal(text, &d))
	filled := server.fill(d, map[string]string{"namespace": s.name, "name": c.name})
	queries := 0
	for _, panel := range d.Panels {
		for _, target := range panel.Targets {
			queries++
			query := filled.Replace(target.Expr)
			// The backup and its drill take a while.
			eventually(t, 2*long, panel.Title+" has data: "+query, func(ctx context.Context) error {
				if _, err := etcd.Put(ctx, "during", query); err != nil { // rates need something that happens
					return err
				}
				return server.hasData(ctx, query)
			})
		}
	}
	if queries < 12 {
		t.Errorf("the dashboard has only %d queries", queries)
	}
	eventually(t, long, "the alert for the cluster that is stuck", func(ctx context.Context) error {
		return server.hasData(ctx, fmt.Sprintf(`ALERTS{alertname="QuorateClusterStalled", alertstate="firing", namespace=%q, name="stuck"}`, s.name))
	})
}

var labelValues = regexp.MustCompile(`^label_values\((.+), (\w+)\)$`)

// fill sets the dashboard's variables, each to a value that its own query offers.
func (p *prometheus) fill(d dashboard, values map[string]string) *strings.Replacer {
	p.t.Helper()
	pairs := []string{"$__rate_interval", "1m"}
	for _, v := range d.Templating.List {
		if v.Type != "query" {
			continue
		}
		var query struct{ Query string }
		must(p.t, json.Unmarshal(v.Query, &query))
		asked := labelValues.FindStringSubmatch(strings.NewReplacer(pairs...).Replace(query.Query))
		if asked == nil || values[v.Name] == "" {
			p.t.Fatalf("the variable %s asks for %q, which this test does not know", v.Name, query.Query)
		}
		eventually(p.t, medium, fmt.Sprintf("$%s offers %s", v.Name, values[v.Name]), func(ctx context.Context) error {
			var offered []string
			if err := p.ask(ctx, "label/"+asked[2]+"/values", url.Values{"match[]": {asked[1]}}, &offered); err != nil || !slices.Contains(offered, values[v.Name]) {
				return fmt.Errorf("it offers %q (%w)", offered, err)
			}
			return nil
		})
		pairs = append(pairs, "$"+v.Name, values[v.Name])
	}
	return strings.NewReplacer(pairs...)
}
