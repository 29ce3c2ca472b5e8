//go:build prometheus

package monitoring

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/quorate/quorate/test/freeport"
)

// alertTimeout is how long Prometheus may take to scrape the series and fire all alerts on a busy machine.
const alertTimeout = 2 * time.Minute

// TestAlertsFire verifies that a real Prometheus fires each alert for a cluster that has the matching problem. The
// "for" durations are set to zero, because TestRules covers them.
func TestAlertsFire(t *testing.T) {
	alertRules := loadRules(t)
	var problemSeries []series
	notYetFiring := map[string]bool{}
	for i, r := range alertRules.Groups[0].Rules {
		for _, s := range withOverrides(alertCauses[r.Alert]) {
			s.name = strings.Replace(s.name, `"apps"`, strconv.Quote(r.Alert), 1)
			problemSeries = append(problemSeries, s)
		}
		notYetFiring[r.Alert] = true
		alertRules.Groups[0].Rules[i].For = 0
	}
	address := startPrometheus(t, alertRules, serveMetrics(t, problemSeries))
	ctx, cancel := context.WithTimeout(t.Context(), alertTimeout)
	defer cancel()
	tick := time.NewTicker(time.Second)
	defer tick.Stop()
	for len(notYetFiring) > 0 {
		for _, alert := range listFiringAlerts(ctx, address) {
			delete(notYetFiring, alert)
		}
		select {
		case <-ctx.Done():
			t.Fatalf("not firing after %s: %v", alertTimeout, notYetFiring)
		case <-tick.C:
		}
	}
}

// serveMetrics serves the series and returns the server's address. Each scrape advances the series by one minute.
func serveMetrics(t *testing.T, allSeries []series) string {
	var scrapeCount atomic.Int64
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		minutes := float64(scrapeCount.Add(1))
		w.Header().Set("Content-Type", "text/plain; version=0.0.4")
		for _, s := range allSeries {
			value := s.start + s.step*minutes
			if s.isTimestamp {
				value += float64(time.Now().Unix())
			}
			if !strings.HasPrefix(s.name, "up{") { // Prometheus generates the "up" series itself.
				fmt.Fprintf(w, "%s %f\n", s.name, value)
			}
		}
	}))
	t.Cleanup(server.Close)
	return strings.TrimPrefix(server.URL, "http://")
}

// startPrometheus starts Prometheus with the given rules and returns its address.
func startPrometheus(t *testing.T, alertRules ruleFile, target string) string {
	t.Helper()
	dir, address := t.TempDir(), "127.0.0.1:"+freeport.Port(t)
	writeYAML(t, filepath.Join(dir, "rules.yaml"), alertRules)
	writeYAML(t, filepath.Join(dir, "prometheus.yaml"), map[string]any{
		"global":     map[string]any{"scrape_interval": "1s", "evaluation_interval": "1s"},
		"rule_files": []string{"rules.yaml"},
		"scrape_configs": []any{map[string]any{
			"job_name": "problems", "honor_labels": true, "static_configs": []any{map[string]any{"targets": []string{target}}},
		}},
	})
	log, err := os.Create(filepath.Join(dir, "log"))
	if err != nil {
		t.Fatal(err)
	}
	server := exec.Command("prometheus", "--config.file="+filepath.Join(dir, "prometheus.yaml"),
		"--storage.tsdb.path="+filepath.Join(dir, "data"), "--web.listen-address="+address)
	server.Stdout, server.Stderr = log, log
	if err := server.Start(); err != nil {
		t.Fatalf("start Prometheus: %v; make prometheus installs it", err)
	}
	t.Cleanup(func() {
		_ = server.Process.Kill()
		_ = server.Wait()
		if text, _ := os.ReadFile(log.Name()); t.Failed() {
			t.Logf("Prometheus log:\n%s", text)
		}
	})
	return address
}

// listFiringAlerts returns the alerts that fire for the cluster that was set up to trigger them. It returns nil if
// Prometheus does not respond.
func listFiringAlerts(ctx context.Context, address string) (names []string) {
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, "http://"+address+"/api/v1/alerts", nil)
	if err != nil {
		return nil
	}
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		return nil
	}
	defer func() { _ = response.Body.Close() }()
	var body struct {
		Data struct {
			Alerts []struct {
				State  string
				Labels map[string]string
			}
		}
	}
	_ = json.NewDecoder(response.Body).Decode(&body)
	for _, a := range body.Data.Alerts {
		if namespace := a.Labels["namespace"]; a.State == "firing" && (namespace == "" || namespace == a.Labels["alertname"]) {
			names = append(names, a.Labels["alertname"])
		}
	}
	return names
}
