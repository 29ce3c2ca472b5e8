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

// raiseAlarm activates an alarm for a member.
func raiseAlarm(t *testing.T, p *pod, kind etcdserverpb.AlarmType, member etcd.MemberID) {
	t.Helper()
	conn := p.etcd().ActiveConnection()
	_, err := etcdserverpb.NewMaintenanceClient(conn).Alarm(t.Context(), &etcdserverpb.AlarmRequest{
		Action: etcdserverpb.AlarmRequest_ACTIVATE, MemberID: uint64(member), Alarm: kind,
	})
	must(t, err)
}

// TestReadinessUnderAlarms verifies that a member stays ready under NOSPACE, which allows reads, but not under CORRUPT.
func TestReadinessUnderAlarms(t *testing.T) {
	t.Parallel()
	p := newSingleMember(t)
	raiseAlarm(t, p, etcdserverpb.AlarmType_NOSPACE, p.report().Etcd.MemberID)
	waitFor(t, "the alarm", func() bool { return len(p.report().Etcd.Alarms) == 1 })
	if !p.isReady() {
		t.Error("NOSPACE took a member that can be read out of service")
	}
	raiseAlarm(t, p, etcdserverpb.AlarmType_CORRUPT, p.report().Etcd.MemberID)
	waitFor(t, "unreadiness", func() bool { return !p.isReady() })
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

// TestReadyMeansRunning verifies that neither the probe nor the report shows a starting member as ready, although etcd
// serves shortly before the agent notices it.
func TestReadyMeansRunning(t *testing.T) {
	t.Parallel()
	p := newSingleMember(t)
	p.member.UpdateView(func(v *control.View) { v.State, v.Message = memberapi.StateStarting, "not seen yet" })
	if _, body := p.probe("/readyz"); p.report().Etcd.Ready || !strings.Contains(body, "not seen yet") {
		t.Errorf("it is starting, and readyz says %q, the report %+v", body, p.report().Etcd)
	}
	p.member.markRunning(p.member.View().Server)
	if r := p.report(); !p.isReady() || !r.Etcd.Ready || r.State != memberapi.StateRunning {
		t.Errorf("it runs, and reports %+v, %+v", r, r.Etcd)
	}
}

// TestReadinessWaitsOnlyForTheFirstTime verifies that the kubelet learns without delay when a member first becomes
// ready, and when it becomes unready.
func TestReadinessWaitsOnlyForTheFirstTime(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		const ms = time.Millisecond
		startTime := time.Now()
		handler := readinessHandler(func() string {
			if elapsed := time.Since(startTime); elapsed < 1100*ms || elapsed >= 2000*ms {
				return "not now"
			}
			return ""
		}, unavailable)
		for _, c := range []struct {
			path                      string
			requestAt, wantResponseAt time.Duration
			status                    int
		}{
			{"/readyz", 0, 0, http.StatusServiceUnavailable},
			{"/readyz?wait", 0, maxReadyWait, http.StatusServiceUnavailable},
			{"/readyz?wait", 1000 * ms, 1100 * ms, http.StatusOK},
			{"/readyz?wait", 2000 * ms, 2000 * ms, http.StatusServiceUnavailable},
		} {
			<-time.After(c.requestAt - time.Since(startTime))
			response := httptest.NewRecorder()
			handler.ServeHTTP(response, httptest.NewRequestWithContext(t.Context(), http.MethodGet, c.path, nil))
			if elapsed := time.Since(startTime); response.Code != c.status || elapsed != c.wantResponseAt {
				t.Errorf("%s at %v: %d at %v, want %d at %v", c.path, c.requestAt, response.Code, elapsed, c.status, c.wantResponseAt)
			}
		}
	})
}

// TestReadinessStopsWaitingOnDisconnect verifies that a canceled request returns immediately. Otherwise a client that
// repeatedly connects and disconnects could fill the member's memory.
func TestReadinessStopsWaitingOnDisconnect(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		canceledCtx, cancel := context.WithCancel(t.Context())
		cancel()
		startTime, response := time.Now(), httptest.NewRecorder()
		readinessHandler(func() string { return "not now" }, unavailable).
			ServeHTTP(response, httptest.NewRequestWithContext(canceledCtx, http.MethodGet, "/readyz?wait", nil))
		if elapsed := time.Since(startTime); elapsed > 0 || response.Code != http.StatusServiceUnavailable {
			t.Errorf("%d after %v", response.Code, elapsed)
		}
	})
}

func TestMetricsAreServedBeforeAndAfterBootstrap(t *testing.T) {
	t.Parallel()
	p := newCluster(t, 1)[0]
	if _, body := p.probe("/metrics"); !strings.Contains(body, "go_goroutines") {
		t.Error("no Go metrics before bootstrap")
	}
	formCluster(t, []*pod{p})
	if _, body := p.probe("/metrics"); !strings.Contains(body, "etcd_server_has_leader") {
		t.Error("no etcd metrics")
	}
}

// TestDeathOfEtcdEndsTheMember verifies that Run fails when etcd stops by itself, so that the kubelet restarts the
// container.
func TestDeathOfEtcdEndsTheMember(t *testing.T) {
	t.Parallel()
	p := newSingleMember(t)
	p.member.View().Server.Server.HardStop()
	if err := <-p.runResult; err == nil {
		t.Error("Run returned no error")
	}
	_ = p.member.lock.Load().Close() // a real process would release the lock by exiting
	p.member = nil
	if disk := p.inspect(); disk.Crashes != 1 || disk.LastError == "" {
		t.Errorf("got %d %q", disk.Crashes, disk.LastError)
	}
	startReady(p)
}

// TestVolumeIsTriedAgain verifies that the agent notices a repaired volume without a pod restart.
func TestVolumeIsTriedAgain(t *testing.T) {
	t.Parallel()
	p := newPod(t, newClusterCAs(t), "demo-0")
	must(t, os.WriteFile(p.layout().RecordFile(), []byte("{"), 0o600))
	p.start()
	if r := p.report(); r.Reason != memberapi.ReasonVolumeUnusable {
		t.Fatalf("got %+v", r)
	}
	must(t, os.Remove(p.layout().RecordFile()))
	p.member.tasks <- p.member.retryBoot
	p.awaitState(memberapi.StateWaiting)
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

// TestLogIsJSON verifies that every log line is JSON and contains no private key.
func TestLogIsJSON(t *testing.T) {
	t.Parallel()
	p := newStoppedMemberWithKeys(t)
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

func unavailable() int { return http.StatusServiceUnavailable }
