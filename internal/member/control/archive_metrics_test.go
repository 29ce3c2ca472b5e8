package control

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus/promhttp"

	"github.com/quorate/quorate/internal/explorer/health"
)

// TestPluginReadsArchiveEnd verifies that the plugin gets the exact end from the metrics, also after the archiver has restarted.
func TestPluginReadsArchiveEnd(t *testing.T) {
	want, h := health.ArchiveEnd{Time: time.Date(2027, 1, 31, 12, 0, 7, 0, time.UTC), Revision: 3185543993301}, &Handler{}
	h.receiveArchiveStatus(httptest.NewRecorder(), fmt.Sprintf(`{"archiver": "a", "revision": %d, "unixMilli": %d}`, want.Revision, want.Time.UnixMilli()+900))
	h.receiveArchiveStatus(httptest.NewRecorder(), `{"archiver": "a", "reason": "BadCredentials"}`)

	response := httptest.NewRecorder()
	promhttp.Handler().ServeHTTP(response, httptest.NewRequest(http.MethodGet, "/metrics", nil))
	response.Body.WriteString("etcd_server_quota_backend_bytes 1\n") // etcd does not run.

	uninformed := health.Report{AppliedIndex: 9}
	if got := health.Assess([]health.Report{uninformed, {Metrics: health.ParseMetrics(response.Body)}}).ArchiveEnd; got != want {
		t.Errorf("got %v, want %v", got, want)
	}
}
