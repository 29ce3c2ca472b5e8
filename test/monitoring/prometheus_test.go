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

// within bounds how long a Prometheus may take until it has collected and judged what it needs, on a busy machine.
const within = 2 * time.Minute

// TestAlertsFire: a real Prometheus that sees one cluster in each trouble raises each alert, for that cluster. Only how long each
// waits is left out: promtool has looked at that.
func TestAlertsFire(t *testing.T) {
	all := read(t)
	var trouble []series
	waiting := map[string]bool{}
	for i, r := range all.Groups[0].Rules {
		for _, s := range with(causes[r.Alert]) {
			s.name = strings.Replace(s.name, `"apps"`, strconv.Quote(r.Alert), 1)
			trouble = append(trouble, s)
		}
		waiting[r.Alert] = true
		all.Groups[0].Rules[i].For = 0
	}
	address := start(t, all, expose(t, trouble))
	ctx, cancel := context.WithTimeout(t.Context(), within)
	defer cancel()
	tick := time.NewTicker(time.Second)
	defer tick.Stop()
	for len(waiting) > 0 {
		for _, alert := range firing(ctx, address) {
			delete(waiting, alert)
		}
		select {
		case <-ctx.Done():
			t.Fatalf("not firing after %s: %v", within, waiting)
		case <-tick.C:
		}
	}
}

// expose serves the series. Each time that they are collected, a minute has passed for them.
func expose(t *testing.T, all []series) string {
	var passed atomic.Int64
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		minutes := float64(passed.Add(1))
		w.Header().Set("Content-Type", "text/plain; version=0.0.4")
		for _, s := range all {
			value := s.start + s.step*minutes
			if s.time {
				value += float64(time.Now().Unix())
			}
			if !strings.HasPrefix(s.name, "up{") { // of what it collects from, a Prometheus tells by itself
				fmt.Fprintf(w, "%s %f\n", s.name, value)
			}
		}
	}))
	t.Cleanup(server.Close)
	return strings.TrimPrefix(server.URL, "http://")
}

// start runs a Prometheus with these rules, and returns its address.
func start(t *testing.T, all rules, target string) string {
	t.Helper()
	folder, address := t.TempDir(), "127.0.0.1:"+freeport.Port(t)
	write(t, filepath.Join(folder, "rules.yaml"), all)
	write(t, filepath.Join(folder, "prometheus.yaml"), map[string]any{
		"global":     map[string]any{"scrape_interval": "1s", "evaluation_interval": "1s"},
		"rule_files": []string{"rules.yaml"},
		"scrape_configs": []any{map[string]any{
			"job_name": "trouble", "honor_labels": true, "static_configs": []any{map[string]any{"targets": []string{target}}},
		}},
	})
	log, err := os.Create(filepath.Join(folder, "log"))
	if err != nil {
		t.Fatal(err)
	}
	server := exec.Command("prometheus", "--config.file="+filepath.Join(folder, "prometheus.yaml"), "--storage.tsdb.path="+filepath.Join(folder, "data"), "--web.listen-address="+address)
	server.Stdout, server.Stderr = log, log
	if err := server.Start(); err != nil {
		t.Fatalf("start Prometheus: %v; make prometheus installs it", err)
	}
	t.Cleanup(func() {
		_ = server.Process.Kill()
		_ = server.Wait()
		if text, _ := os.ReadFile(log.Name()); t.Failed() {
			t.Logf("Prometheus says:\n%s", text)
		}
	})
	return address
}

// firing are the alerts that a Prometheus has raised for their own cluster; none while it does not answer.
func firing(ctx context.Context, address string) (names []string) {
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, "http://"+address+"/api/v1/alerts", nil)
	if err != nil {
		return nil
	}
	answer, err := http.DefaultClient.Do(request)
	if err != nil {
		return nil
	}
	defer func() { _ = answer.Body.Close() }()
	var found struct {
		Data struct {
			Alerts []struct {
				State  string
				Labels map[string]string
			}
		}
	}
	_ = json.NewDecoder(answer.Body).Decode(&found)
	for _, a := range found.Data.Alerts {
		if in := a.Labels["namespace"]; a.State == "firing" && (in == "" || in == a.Labels["alertname"]) {
			names = append(names, a.Labels["alertname"])
		}
	}
	return names
}
