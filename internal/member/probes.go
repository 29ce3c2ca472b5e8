package member

import (
	"io"
	"net/http"
	"time"

	"go.etcd.io/etcd/server/v3/etcdserver/api/etcdhttp"
	"golang.org/x/time/rate"
)

// pingPatience is how long the loop may take to show that it is alive; it
// never runs anything itself.
const pingPatience = 5 * time.Second

// scrapesPerSecond is more than several collectors ask for together.
const scrapesPerSecond = 10

// probes serves the kubelet and Prometheus.
func (m *Member) probes() http.Handler {
	mux := http.NewServeMux()
	mux.HandleFunc("GET /livez", func(w http.ResponseWriter, _ *http.Request) {
		select {
		case <-m.pings:
			answerProbe(w, http.StatusOK, "ok")
		case <-m.quit:
			answerProbe(w, http.StatusOK, "stopped")
		case <-time.After(pingPatience):
			answerProbe(w, http.StatusInternalServerError, "the member's lifecycle hangs")
		}
	})
	mux.HandleFunc("GET /readyz", func(w http.ResponseWriter, _ *http.Request) {
		if why := m.View().Unready(); why != "" {
			answerProbe(w, http.StatusServiceUnavailable, why)
			return
		}
		answerProbe(w, http.StatusOK, "ok")
	})
	metrics := http.NewServeMux()
	etcdhttp.HandleMetrics(metrics) // the process's registry: etcd's, Go's and ours
	mux.Handle("/metrics", paced(metrics))
	return mux
}

// paced answers few scrapes a second. Each takes milliseconds of processor time, and anybody may ask:
// without a bound a stranger makes the member fail its probes.
func paced(metrics http.Handler) http.Handler {
	scrapes := rate.NewLimiter(scrapesPerSecond, scrapesPerSecond)
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if !scrapes.Allow() {
			select { // a caller who asks again at once then costs little
			case <-time.After(time.Second):
			case <-r.Context().Done():
			}
			answerProbe(w, http.StatusTooManyRequests, "too many requests for metrics")
			return
		}
		metrics.ServeHTTP(w, r)
	})
}

func answerProbe(w http.ResponseWriter, status int, text string) {
	w.Header().Set("Content-Type", "text/plain; charset=utf-8")
	w.WriteHeader(status)
	_, _ = io.WriteString(w, text+"\n") // the kubelet is gone if this fails
}
