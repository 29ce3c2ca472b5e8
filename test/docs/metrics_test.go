package docs

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// TestMetricsExist verifies that the alerts and the dashboard query only documented metrics.
func TestMetricsExist(t *testing.T) {
	metricsPage := readRepoFile(t, "docs/metrics.md")
	for _, file := range []string{"config/monitoring/rules.yaml", "config/monitoring/dashboard/quorate.json"} {
		metrics := regexp.MustCompile(`\b(?:quorate|etcd_(?:cluster|disk|network|server|mvcc))_\w+`).FindAllString(readRepoFile(t, file), -1)
		if len(metrics) < 10 {
			t.Fatalf("only %d metrics were found in %s", len(metrics), file)
		}
		for _, name := range metrics {
			if !strings.Contains(metricsPage, "| `"+strings.TrimSuffix(name, "_bucket")+"` |") {
				t.Errorf("%s queries %s, which is not in docs/metrics.md", file, name)
			}
		}
	}
}

// TestDashboardShowsPossibleLoss verifies that the dashboard has both figures that bound the writes lost in a disaster.
func TestDashboardShowsPossibleLoss(t *testing.T) {
	dashboard := readRepoFile(t, "config/monitoring/dashboard/quorate.json")
	for _, metric := range []string{"quorate_cluster_last_verified_backup_timestamp_seconds", "quorate_schedule_archive_lag_seconds"} {
		if !strings.Contains(dashboard, metric+"{") {
			t.Errorf("no panel queries %s", metric)
		}
	}
}

// TestAlertsAreDocumented verifies that each alert links to its own runbook section.
func TestAlertsAreDocumented(t *testing.T) {
	page, rules := readRepoFile(t, "docs/troubleshooting.md"), readRepoFile(t, "config/monitoring/rules.yaml")
	alerts := regexp.MustCompile(`(?m)^ +- alert: (\w+)$`).FindAllStringSubmatch(rules, -1)
	if len(alerts) < 10 {
		t.Fatalf("only %d alerts were found", len(alerts))
	}
	for _, alert := range alerts {
		link := regexp.MustCompile(`runbook_url: https://github.com/\S+/blob/main/docs/troubleshooting.md#` + strings.ToLower(alert[1]) + "\n")
		if !link.MatchString(rules) || !strings.Contains(page, "\n### "+alert[1]+"\n") {
			t.Errorf("%s does not link to its own heading in docs/troubleshooting.md", alert[1])
		}
	}
}

func readRepoFile(t *testing.T, file string) string {
	t.Helper()
	content, err := os.ReadFile(filepath.Join(repoRoot, file))
	if err != nil {
		t.Fatal(err)
	}
	return string(content)
}
