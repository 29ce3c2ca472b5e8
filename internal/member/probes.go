package member

import (
	"io"
	"net/http"
	"sync/atomic"
	"time"

	"go.etcd.io/etcd/server/v3/etcdserver/api/etcdhttp"
	"golang.org/x/time/rate"
)

// pingPatience is how long the loop may take to show that it is alive; it
// never runs anything itself.
const pingPatience = 5 * time.Second

const (
	// readyWait ends before the readiness probe's timeout of one second.
	readyWait = 800 * time.Millisecond
	readyPoll = 25 * time.Millisecond
)

// scrapesPerSecond is more than several collectors ask for together.
const scrapesPerSecond = 10

// probes serves the kubelet and Prometheus. Whether a member is ready is judged in control/readiness.go.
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
	mux.Handle("GET /readyz", readiness(func() string { return m.View().Unready() }))
	metrics := http.NewServeMux()
	etcdhttp.HandleMetrics(metrics) // the process's registry: etcd's, Go's and ours
	mux.Handle("/metrics", paced(metrics))
	return mux
}

// readiness answers whether the member should get clients. With ?wait, a member that was never ready holds the answer back
// until it is: the kubelet would ask again only a second later. One that stops being ready says so at once.
func readiness(unready func() string) http.Handler {
	var wasReady atomic.Bool
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		why := unready()
		if r.URL.Query().Has("wait") && !wasReady.Load() {
			for end := time.Now().Add(readyWait); why != "" && time.Now().Before(end); why = unready() {
				select {
				case <-time.After(readyPoll):
				case <-r.Context().Done(): // only then do the port's bounds on connections hold for those who wait
					answerProbe(w, http.StatusServiceUnavailable, why)
					return
				}
			}
		}
		if why != "" {
			answerProbe(w, http.StatusServiceUnavailable, why)
			return
		}
		wasReady.Store(true)
		answerProbe(w, http.StatusOK, "ok")
	})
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
