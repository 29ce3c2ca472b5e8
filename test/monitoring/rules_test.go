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

// ruleFile is the format of a Prometheus rule file.
type ruleFile struct {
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

func loadRules(t *testing.T) (file ruleFile) {
	t.Helper()
	text, err := os.ReadFile("../../config/monitoring/rules.yaml")
	if err != nil {
		t.Fatal(err)
	}
	object := struct{ Spec *ruleFile }{&file}
	if err := yaml.Unmarshal(text, &object); err != nil {
		t.Fatal(err)
	}
	if len(file.Groups) != 1 || len(file.Groups[0].Rules) == 0 {
		t.Fatal("config/monitoring/rules.yaml must have exactly one group of rules")
	}
	for _, r := range file.Groups[0].Rules {
		if alertCauses[r.Alert] == nil {
			t.Errorf("no cause is known for %s: add its series to alertCauses", r.Alert)
		}
	}
	return file
}

// promtoolTest is one test case in promtool's file format.
type promtoolTest struct {
	Interval  string        `json:"interval"`
	Input     []inputSeries `json:"input_series"`
	ExprTests []exprTest    `json:"promql_expr_test"`
}

type inputSeries struct {
	Series string `json:"series"`
	Values string `json:"values"`
}

type exprTest struct {
	Expr     string   `json:"expr"`
	EvalTime string   `json:"eval_time"`
	Samples  []sample `json:"exp_samples"`
}

type sample struct {
	Labels string  `json:"labels"`
	Value  float64 `json:"value"`
}

// TestRules verifies that each alert fires for its cause, but not before its "for" duration, and that no alert fires
// for a healthy cluster.
func TestRules(t *testing.T) {
	alertRules := loadRules(t)
	tests := []promtoolTest{{"1m", toInputSeries(healthySeries), []exprTest{{"ALERTS", "90m", nil}}}}
	for _, r := range alertRules.Groups[0].Rules {
		stateQuery := fmt.Sprintf(`count by (alertstate) (ALERTS{alertname=%q})`, r.Alert)
		tests = append(tests, promtoolTest{"1m", toInputSeries(withOverrides(alertCauses[r.Alert])), []exprTest{
			// The second check is much later, because rate() and increase() need several samples after a series first
			// appears.
			{fmt.Sprintf(`ALERTS{alertname=%q, alertstate="firing"}`, r.Alert), formatMinutes(time.Duration(r.For) - time.Minute), nil},
			{stateQuery, "90m", []sample{{`{alertstate="firing"}`, 1}}},
		}})
	}
	dir := t.TempDir()
	writeYAML(t, filepath.Join(dir, "rules.yaml"), alertRules)
	writeYAML(t, filepath.Join(dir, "tests.yaml"), map[string]any{"rule_files": []string{"rules.yaml"}, "evaluation_interval": "1m", "tests": tests})
	if out, err := exec.Command("promtool", "test", "rules", filepath.Join(dir, "tests.yaml")).CombinedOutput(); err != nil {
		t.Fatalf("promtool: %v; make prometheus installs it\n%s", err, out)
	}
}

// toInputSeries converts series to promtool's notation, for ninety minutes from time 0.
func toInputSeries(allSeries []series) (result []inputSeries) {
	for _, s := range allSeries {
		result = append(result, inputSeries{s.name, fmt.Sprintf("%.0f%+.0fx90", s.start, s.step)})
	}
	return result
}

func formatMinutes(d time.Duration) string { return fmt.Sprintf("%.0fm", max(0, d.Minutes())) }

func writeYAML(t *testing.T, file string, content any) {
	t.Helper()
	text, err := yaml.Marshal(content)
	if err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(file, text, 0o600); err != nil {
		t.Fatal(err)
	}
}
