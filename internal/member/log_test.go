package member

import (
	"net/http"
	"strings"
	"testing"
	"time"

	"go.uber.org/zap"
	"go.uber.org/zap/zapcore"

	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/member/etcdline"
)

// TestRefusedStreamsAreLimited dials a member as a peer that it does not know yet, which is what voters do to a waiting learner.
func TestRefusedStreamsAreLimited(t *testing.T) {
	t.Parallel()
	p := newSingleMember(t)
	client := &http.Client{Transport: &http.Transport{TLSClientConfig: p.cas.peer.clientTLS("peer")}}
	defer client.CloseIdleConnections()
	request, err := http.NewRequestWithContext(t.Context(), http.MethodGet, p.peer().PeerURL+"/raft/stream/message/1234", nil)
	must(t, err)
	request.Header.Set("X-Server-Version", etcdline.BinaryVersion().String())
	request.Header.Set("X-Etcd-Cluster-ID", p.report().Etcd.ClusterID.String())
	for dials, isDelayed := 0, false; !isDelayed || dials < 50; dials++ {
		start := time.Now()
		response, err := client.Do(request)
		must(t, err)
		must(t, response.Body.Close())
		if isDelayed = time.Since(start) >= time.Second; response.StatusCode != http.StatusNotFound || dials > 1000 {
			t.Fatalf("dial %d has %s, without a delay", dials, response.Status)
		}
	}
	if lines := strings.Count(p.logs.String(), etcd.UnknownPeerWarning); lines == 0 || lines > 15 {
		t.Errorf("the log has %d refusals", lines)
	}
}

// TestPublishRetriesAreLimited repeats the warning without a pause, as etcd does while it loads a large database.
func TestPublishRetriesAreLimited(t *testing.T) {
	t.Parallel()
	var out logBuffer
	log := withTap(NewLogger(&out, zap.NewAtomicLevel()), func(zapcore.Entry, []zapcore.Field) {})
	const attempts = 10
	start := time.Now()
	for range attempts {
		log.Warn(etcd.PublishWarning, zap.String("fields", strings.Repeat("x", 300)))
	}
	if took, lines := time.Since(start), strings.Count(out.String(), "\n"); took < 100*time.Millisecond || lines == 0 || lines == attempts {
		t.Errorf("%d attempts took %v, and wrote %d lines", attempts, took, lines)
	}
}

// TestPublishWarningIsEtcds fails if etcd changes the text by which its retries are recognized.
func TestPublishWarningIsEtcds(t *testing.T) {
	if testing.Short() {
		t.Skip("waits for etcd's timeout")
	}
	t.Parallel()
	pods := newFormedCluster(t, 3)
	must(t, stopPods(pods...))
	pods[0].start()
	waitFor(t, "the warning of a member without a quorum", func() bool { return strings.Contains(pods[0].logs.String(), etcd.PublishWarning) })
}
