//go:build prometheus

package monitoring

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"testing"
	"time"

	"github.com/prometheus/common/model"
	"sigs.k8s.io/yaml"
)

// rules are those of config/monitoring, as a Prometheus reads them.
type rules struct {
	Groups []group `json:"groups"`
}

type group struct {
	Name  string `json:"name"`
	Rules []rule `json:"rules"`
}

type rule struct {
	Alert       string            `json:"alert"`
	Expr        string            `json:"expr"`
	For         model.Duration    `json:"for"`
	Labels      map[string]string `json:"labels"`
	Annotations map[string]string `json:"annotations"`
}

func read(t *testing.T) (all rules) {
	t.Helper()
	text, err := os.ReadFile("../../config/monitoring/rules.yaml")
	if err != nil {
		t.Fatal(err)
	}
	object := struct{ Spec *rules }{&all}
	if err := yaml.Unmarshal(text, &object); err != nil {
		t.Fatal(err)
	}
	if len(all.Groups) != 1 || len(all.Groups[0].Rules) == 0 {
		t.Fatal("config/monitoring/rules.yaml has not one group of rules")
	}
	for _, r := range all.Groups[0].Rules {
		if causes[r.Alert] == nil {
			t.Errorf("no cause is known for %s: add what makes it fire", r.Alert)
		}
	}
	return all
}

// check is a test in promtool's words.
type check struct {
	Interval string   `json:"interval"`
	Input    []input  `json:"input_series"`
	Expects  []expect `json:"promql_expr_test"`
}

type input struct {
	Series string `json:"series"`
	Values string `json:"values"`
}

type expect struct {
	Expr    string   `json:"expr"`
	At      string   `json:"eval_time"`
	Samples []sample `json:"exp_samples"`
}

type sample struct {
	Labels string  `json:"labels"`
	Value  float64 `json:"value"`
}

// TestRules: each alert fires for its cause, after its time and not before, and none fires for a healthy cluster.
func TestRules(t *testing.T) {
	all := read(t)
	checks := []check{{"1m", inputs(healthy), []expect{{"ALERTS", "90m", nil}}}}
	for _, r := range all.Groups[0].Rules {
		state := fmt.Sprintf(`count by (alertstate) (ALERTS{alertname=%q})`, r.Alert)
		checks = append(checks, check{"1m", inputs(with(causes[r.Alert])), []expect{
			// A series begins when it is first seen, and rates and increases need a while.
			{fmt.Sprintf(`ALERTS{alertname=%q, alertstate="firing"}`, r.Alert), minutes(time.Duration(r.For) - time.Minute), nil},
			{state, "90m", []sample{{`{alertstate="firing"}`, 1}}},
		}})
	}
	folder := t.TempDir()
	write(t, filepath.Join(folder, "rules.yaml"), all)
	write(t, filepath.Join(folder, "tests.yaml"), map[string]any{"rule_files": []string{"rules.yaml"}, "evaluation_interval": "1m", "tests": checks})
	if out, err := exec.Command("promtool", "test", "rules", filepath.Join(folder, "tests.yaml")).CombinedOutput(); err != nil {
		t.Fatalf("promtool: %v; make prometheus installs it\n%s", err, out)
	}
}

// inputs are series in promtool's words: ninety minutes, which begin at the time 0.
func inputs(all []series) (in []input) {
	for _, s := range all {
		in = append(in, input{s.name, fmt.Sprintf("%.0f%+.0fx90", s.start, s.step)})
	}
	return in
}

func minutes(d time.Duration) string { return fmt.Sprintf("%.0fm", max(0, d.Minutes())) }

func write(t *testing.T, file string, content any) {
	t.Helper()
	text, err := yaml.Marshal(content)
	if err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(file, text, 0o600); err != nil {
		t.Fatal(err)
	}
}
