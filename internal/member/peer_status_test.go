package member

import (
	"io"
	"net"
	"net/http"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/quorate/quorate/internal/member/peerstatus"
	"github.com/quorate/quorate/internal/member/server"
)

// impersonate answers every request to a pod's probe port as a serving member would, but without the key. It counts the questions of peers.
func (p *pod) impersonate(questions *atomic.Int64) {
	p.t.Helper()
	listener, err := net.Listen("tcp", p.host+":2381")
	must(p.t, err)

	stranger := &http.Server{ReadHeaderTimeout: time.Minute, Handler: http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Method != http.MethodGet {
			questions.Add(1)
		}
		_, _ = io.WriteString(w, `{"serves": true, "isCurrent": true}`)
	})}
	go func() { _ = stranger.Serve(listener) }()
	p.t.Cleanup(func() { _ = stranger.Close() })
}

// TestPeersAreAuthenticated verifies that a stranger on the probe port neither starts a member early, nor delays it.
func TestPeersAreAuthenticated(t *testing.T) {
	t.Parallel()
	t.Run("forged answers", testForgedAnswers)
	t.Run("a flood of questions", testFloodOfQuestions)
}

func testForgedAnswers(t *testing.T) {
	t.Parallel()
	pods := newIdentifiedCluster(t, server.ColdStartConfig{StartDelay: never, OrdinaryWait: never})
	victim, others := pods[0], pods[1:]
	must(t, stopPods(pods...))

	var questions atomic.Int64
	awaitQuestions := func() {
		enough := questions.Load() + 6
		waitFor(t, "several rounds of questions", func() bool { return questions.Load() >= enough || victim.isReady() })
	}
	for _, p := range others {
		p.config.Listen.Probe = 2383
		p.impersonate(&questions)
	}

	victim.start()
	awaitQuestions()
	start := victim.report().PendingStart
	if start == "" {
		t.Fatal("etcd has started, although no peer runs")
	}

	victim.allowStart(start)
	for _, p := range others {
		p.start()
		p.allowStart(p.awaitPendingStart())
	}
	victim.awaitConfirmedRevision()
	awaitQuestions()
	victim.requireNoClientServed()
}

func testFloodOfQuestions(t *testing.T) {
	t.Parallel()
	pods := newFormedCluster(t, 2)
	asker, members := pods[0].member.Peers(), pods[0].member.View().Server.Members()
	asked, _ := members.ByID(pods[1].authorization().MemberID)

	var flood sync.WaitGroup
	defer flood.Wait()
	for range 3 * costlyRequestsPerSecond {
		flood.Go(func() { pods[1].probe(peerstatus.CurrentPath) })
		if !asker.IsCurrent(t.Context(), asked, members) {
			t.Fatal("a peer gets no answer beside a stranger's questions")
		}
	}

	stranger := asker
	stranger.Sign = func(string) string { return "" }
	if stranger.Ask(t.Context(), asked).Serves || !asker.Ask(t.Context(), asked).Serves {
		t.Error("the member must tell its status to a peer, and to nobody else")
	}
}

// TestEarlierAgentsGetAnswers verifies the HTTP statuses on which agents without signed questions rely.
func TestEarlierAgentsGetAnswers(t *testing.T) {
	t.Parallel()
	p := newSingleMember(t, withClosedGate)
	coldStart(t, p)

	voters := peerstatus.FormatVoters(p.member.View().Server.Members())
	for path, want := range map[string]int{
		"/readyz": http.StatusTooEarly, "/volumez": http.StatusOK,
		"/currentz?voters=" + voters: http.StatusOK, "/currentz?voters=1": http.StatusServiceUnavailable,
	} {
		if got, _ := p.probe(path); got != want {
			t.Errorf("%s has the status %d, want %d", path, got, want)
		}
	}
}
