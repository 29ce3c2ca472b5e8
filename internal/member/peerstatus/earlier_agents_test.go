package peerstatus

import (
	"encoding/hex"
	"net"
	"net/http"
	"net/http/httptest"
	"testing"

	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/member/peeraddress"
	"github.com/quorate/quorate/internal/member/peercall"
)

// TestUnsignedAnswers verifies what counts of a peer that does not know Path. A stranger can claim that of any peer.
func TestUnsignedAnswers(t *testing.T) {
	const host = "127.0.0.1"
	sign := peercall.Signer(func(text string) string { return hex.EncodeToString([]byte(text)) })
	greetAs := func(signer peercall.Signer) http.Handler {
		return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			signer.Serve(w, r, host, func() any { return map[string]string{"address": host} })
		})
	}
	present := peeraddress.New(t.Context(), peeraddress.Config{Host: host, Sign: sign})

	for name, tc := range map[string]struct {
		greet             http.Handler
		readiness, volume int
		want              Status
	}{
		"an earlier agent that serves":   {greetAs(sign), http.StatusOK, http.StatusOK, Status{}},
		"one with a finding":             {greetAs(sign), http.StatusLocked, http.StatusOK, Status{HasFinding: true}},
		"one with a full volume":         {greetAs(sign), http.StatusOK, http.StatusInsufficientStorage, Status{Shortage: VolumeNearlyFull}},
		"a stranger":                     {greetAs(func(string) string { return "" }), http.StatusLocked, http.StatusInsufficientStorage, Status{}},
		"a stranger before a real agent": {present, http.StatusLocked, http.StatusInsufficientStorage, Status{}},
	} {
		mux := http.NewServeMux()
		mux.Handle(peeraddress.Path, tc.greet)
		mux.HandleFunc("/readyz", func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(tc.readiness) })
		mux.HandleFunc("/volumez", func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(tc.volume) })
		mux.HandleFunc("/currentz", func(http.ResponseWriter, *http.Request) {})
		server := httptest.NewServer(mux)
		t.Cleanup(server.Close)

		peers := Peers{Sign: sign, Host: host, Port: server.Listener.Addr().(*net.TCPAddr).Port}
		peer := etcd.Member{ID: 2, PeerURLs: []string{"https://" + host + ":2380"}}
		if got := peers.Ask(t.Context(), peer); got != tc.want || peers.IsCurrent(t.Context(), peer, etcd.Members{peer}) {
			t.Errorf("%s: got %+v, want %+v, and that it is not current", name, got, tc.want)
		}
	}
}
