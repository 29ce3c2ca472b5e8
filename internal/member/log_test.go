package member

import (
	"net/http"
	"strings"
	"testing"
	"time"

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
	if lines := strings.Count(p.logs.String(), unknownPeerWarning); lines == 0 || lines > 5 {
		t.Errorf("the log has %d refusals", lines)
	}
}
