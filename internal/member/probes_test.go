package member

import (
	"context"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"go.etcd.io/etcd/api/v3/etcdserverpb"

	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/member/control"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/member/server"
)

// raise raises an alarm that names a member, as a member would.
func raise(t *testing.T, p *pod, kind etcdserverpb.AlarmType, member etcd.MemberID) {
	t.Helper()
	conn := p.etcd().ActiveConnection()
	_, err := etcdserverpb.NewMaintenanceClient(conn).Alarm(t.Context(), &etcdserverpb.AlarmRequest{
		Action: etcdserverpb.AlarmRequest_ACTIVATE, MemberID: uint64(member), Alarm: kind,
	})
	must(t, err)
}

// NOSPACE still lets clients read; CORRUPT lets them do nothing.
func TestReadinessUnderAlarms(t *testing.T) {
	t.Parallel()
	p := formedOne(t, plain)
	raise(t, p, etcdserverpb.AlarmType_NOSPACE, p.report().Etcd.MemberID)
	waitFor(t, "the alarm", func() bool { return len(p.report().Etcd.Alarms) == 1 })
	if !p.ready() {
		t.Error("NOSPACE took a member that can be read out of service")
	}
	raise(t, p, etcdserverpb.AlarmType_CORRUPT, p.report().Etcd.MemberID)
	waitFor(t, "unreadiness", func() bool { return !p.ready() })
	if _, body := p.probe("/readyz"); !strings.Contains(body, "CORRUPT") {
		t.Errorf("readyz says %q", body)
	}
	if r := p.report(); len(r.Etcd.Alarms) != 2 || r.Etcd.Ready {
		t.Errorf("got %+v", r.Etcd)
	}
	if status, _ := p.probe("/livez"); status != http.StatusOK {
		t.Errorf("livez: %d", status)
	}
}

// Who is ready runs. etcd serves a moment before the member has seen that it does, and until
// then neither a probe nor a report calls the member ready.
func TestReadyMeansRunning(t *testing.T) {
	t.Parallel()
	p := formedOne(t, plain)
	p.member.Change(func(v *control.View) { v.State, v.Message = memberapi.StateStarting, "not seen yet" })
	if _, body := p.probe("/readyz"); p.report().Etcd.Ready || !strings.Contains(body, "not seen yet") {
		t.Errorf("it is starting, and readyz says %q, the report %+v", body, p.report().Etcd)
	}
	p.member.running(p.member.View().Server)
	if r := p.report(); !p.ready() || !r.Etcd.Ready || r.State != memberapi.StateRunning {
		t.Errorf("it runs, and reports %+v, %+v", r, r.Etcd)
	}
}

// The kubelet hears at once that a member has become ready, and at once that it is so no longer.
func TestReadinessWaitsOnlyForTheFirstTime(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		const ms = time.Millisecond
		began := time.Now()
		handler := readiness(func() string {
			if at := time.Since(began); at < 1100*ms || at >= 2000*ms {
				return "not now"
			}
			return ""
		})
		for _, c := range []struct {
			path            string
			asked, answered time.Duration
			status          int
		}{
			{"/readyz", 0, 0, http.StatusServiceUnavailable},
			{"/readyz?wait", 0, readyWait, http.StatusServiceUnavailable},
			{"/readyz?wait", 1000 * ms, 1100 * ms, http.StatusOK},
			{"/readyz?wait", 2000 * ms, 2000 * ms, http.StatusServiceUnavailable},
		} {
			<-time.After(c.asked - time.Since(began))
			answer := httptest.NewRecorder()
			handler.ServeHTTP(answer, httptest.NewRequestWithContext(t.Context(), http.MethodGet, c.path, nil))
			if at := time.Since(began); answer.Code != c.status || at != c.answered {
				t.Errorf("%s at %v: %d at %v, want %d at %v", c.path, c.asked, answer.Code, at, c.status, c.answered)
			}
		}
	})
}

// Otherwise a stranger who asks and hangs up, again and again, fills the member's memory.
func TestReadinessWaitsForNobodyWhoHasGone(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		gone, hangUp := context.WithCancel(t.Context())
		hangUp()
		began, answer := time.Now(), httptest.NewRecorder()
		readiness(func() string { return "not now" }).ServeHTTP(answer, httptest.NewRequestWithContext(gone, http.MethodGet, "/readyz?wait", nil))
		if took := time.Since(began); took > 0 || answer.Code != http.StatusServiceUnavailable {
			t.Errorf("%d after %v", answer.Code, took)
		}
	})
}

func TestMetricsAreServedBeforeAndAfterBootstrap(t *testing.T) {
	t.Parallel()
	p := newCluster(t, 1, plain)[0]
	if _, body := p.probe("/metrics"); !strings.Contains(body, "go_goroutines") {
		t.Error("no Go metrics before bootstrap")
	}
	form(t, []*pod{p})
	if _, body := p.probe("/metrics"); !strings.Contains(body, "etcd_server_has_leader") {
		t.Error("no etcd metrics")
	}
}

// An etcd that ends on its own takes the process with it, so that the kubelet
// starts it again.
func TestDeathOfEtcdEndsTheMember(t *testing.T) {
	t.Parallel()
	p := formedOne(t, plain)
	p.member.View().Server.Server.HardStop()
	if err := <-p.ended; err == nil {
		t.Error("the member ended as if it had been told to")
	}
	_ = p.member.lock.Load().Close() // the process would end here
	p.member = nil
	if disk := p.inspect(); disk.Crashes != 1 || disk.LastError == "" {
		t.Errorf("got %d %q", disk.Crashes, disk.LastError)
	}
	startReady(p)
}

// A volume that can be used again is found without deleting the pod.
func TestVolumeIsTriedAgain(t *testing.T) {
	t.Parallel()
	p := newPod(t, newAuthorities(t), "demo-0")
	must(t, os.WriteFile(p.layout().RecordFile(), []byte("{"), 0o600))
	p.start()
	if r := p.report(); r.Reason != memberapi.ReasonVolumeUnusable {
		t.Fatalf("got %+v", r)
	}
	must(t, os.Remove(p.layout().RecordFile()))
	p.member.tasks <- p.member.bootAgain
	p.await(memberapi.StateWaiting)
}

func TestAnyHostCanBeReachedOverIPv4(t *testing.T) {
	t.Parallel()
	l, err := net.Listen("tcp", net.JoinHostPort(server.AnyHost(), "0"))
	must(t, err)
	defer func() { _ = l.Close() }()
	_, port, err := net.SplitHostPort(l.Addr().String())
	must(t, err)
	conn, err := net.Dial("tcp4", "127.0.0.1:"+port)
	must(t, err)
	must(t, conn.Close())
}

// What is logged names neither keys nor certificates' contents, and each line
// is JSON.
func TestLogIsJSON(t *testing.T) {
	t.Parallel()
	p := grown(t)
	member := p.spawn()
	awaitReady(p)
	member.terminate(t)
	if len(member.ErrOut) == 0 {
		t.Error("nothing is logged")
	}
	for line := range strings.Lines(string(member.ErrOut)) {
		if !strings.HasPrefix(line, "{") || strings.Contains(line, "PRIVATE KEY") {
			t.Errorf("line %q", line)
		}
	}
}
