package member

import (
	"io"
	"net/http"
	"sync/atomic"
	"time"

	"go.etcd.io/etcd/server/v3/etcdserver/api/etcdhttp"
	"golang.org/x/time/rate"

	"github.com/quorate/quorate/internal/member/crosscheck"
	"github.com/quorate/quorate/internal/member/peeraddress"
	"github.com/quorate/quorate/internal/member/peerstatus"
	"github.com/quorate/quorate/internal/member/server"
)

// pingTimeout is how long the task loop may take to answer a liveness ping. The loop itself never blocks on a task.
const pingTimeout = 5 * time.Second

const (
	// maxReadyWait is shorter than the readiness probe's timeout of one second.
	maxReadyWait      = 800 * time.Millisecond
	readyPollInterval = 25 * time.Millisecond
)

// costlyRequestsPerSecond is higher than the combined rate of several collectors, or of two peers that start.
const costlyRequestsPerSecond = 10

// probeHandler serves the kubelet, Prometheus and the other members. control/readiness.go decides whether a member is ready.
func (m *Member) probeHandler() http.Handler {
	mux := http.NewServeMux()
	mux.HandleFunc("GET /livez", func(w http.ResponseWriter, _ *http.Request) {
		select {
		case <-m.pings:
			writeProbeResponse(w, http.StatusOK, "ok")
		case <-m.quit:
			writeProbeResponse(w, http.StatusOK, "stopped")
		case <-time.After(pingTimeout):
			writeProbeResponse(w, http.StatusInternalServerError, "the member's lifecycle hangs")
		}
	})
	mux.Handle("GET "+peerstatus.ReadinessPath, readinessHandler(
		func() string { return m.View().NotReadyMessage() }, func() int { return m.View().PeerStatus().NotReadyCode() }))
	mux.HandleFunc("POST "+peerstatus.Path, m.servePeerStatus)
	m.serveEarlierAgents(mux)
	mux.HandleFunc("POST "+server.HoldPath, func(w http.ResponseWriter, r *http.Request) {
		if s := m.View().Server; s != nil {
			s.ServeHold(w, r)
		}
	})
	if m.peers != nil {
		mux.Handle("POST "+peeraddress.Path, m.peers)
	}
	mux.HandleFunc("POST "+crosscheck.Path, func(w http.ResponseWriter, r *http.Request) {
		if s := m.View().Server; s != nil {
			s.CrossCheck.ServeHTTP(w, r)
		}
	})
	metrics := http.NewServeMux()
	etcdhttp.HandleMetrics(metrics) // the process's registry, with the metrics of etcd, Go and the agent
	mux.Handle("/metrics", limitRate("metrics", metrics))
	return mux
}

// servePeerStatus has no limit of its rate, because only a peer can sign a request.
func (m *Member) servePeerStatus(w http.ResponseWriter, r *http.Request) {
	m.Peers().Serve(w, r, func() any {
		status := m.View().PeerStatus()
		status.IsCurrent = m.confirmsCurrent(r)
		return status
	})
}

// confirmsCurrent reports whether a starting peer asks if this member has every acknowledged write, and it has.
func (m *Member) confirmsCurrent(r *http.Request) bool {
	s, voters := m.View().Server, peerstatus.VotersOf(r)
	return s != nil && voters != "" && s.ConfirmsCurrent(r.Context(), voters)
}

// serveEarlierAgents answers the peers that cannot sign their questions.
func (m *Member) serveEarlierAgents(mux *http.ServeMux) {
	mux.HandleFunc("GET "+peerstatus.ShortagePath, func(w http.ResponseWriter, _ *http.Request) {
		w.WriteHeader(m.View().PeerStatus().ShortageCode())
	})
	mux.Handle("GET "+peerstatus.CurrentPath, limitRate("a linearizable read", http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if !m.confirmsCurrent(r) {
			w.WriteHeader(http.StatusServiceUnavailable)
		}
	})))
}

// readinessHandler reports whether the member should get clients. With ?wait, a member that was never ready delays its
// response until it is, because the kubelet would retry only a second later. A member that becomes unready responds
// immediately.
func readinessHandler(notReadyMessage func() string, notReadyStatus func() int) http.Handler {
	var wasReady atomic.Bool
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		message := notReadyMessage()
		if r.URL.Query().Has("wait") && !wasReady.Load() {
			for deadline := time.Now().Add(maxReadyWait); message != "" && time.Now().Before(deadline); message = notReadyMessage() {
				select {
				case <-time.After(readyPollInterval):
				case <-r.Context().Done(): // without this case, waiting requests would escape the port's connection limit
					writeProbeResponse(w, http.StatusServiceUnavailable, message)
					return
				}
			}
		}
		if message != "" {
			writeProbeResponse(w, notReadyStatus(), message)
			return
		}
		wasReady.Store(true)
		writeProbeResponse(w, http.StatusOK, "ok")
	})
}

// limitRate protects a handler that costs CPU time or messages to the peers, and needs no authentication. An untrusted client
// could otherwise make the member fail its probes.
func limitRate(subject string, next http.Handler) http.Handler {
	limiter := rate.NewLimiter(costlyRequestsPerSecond, costlyRequestsPerSecond)
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if !limiter.Allow() {
			select { // the delay slows down a client that retries immediately
			case <-time.After(time.Second):
			case <-r.Context().Done():
			}
			writeProbeResponse(w, http.StatusTooManyRequests, "too many requests for "+subject)
			return
		}
		next.ServeHTTP(w, r)
	})
}

func writeProbeResponse(w http.ResponseWriter, status int, text string) {
	w.Header().Set("Content-Type", "text/plain; charset=utf-8")
	w.WriteHeader(status)
	_, _ = io.WriteString(w, text+"\n") // fails only if the client has disconnected
}
