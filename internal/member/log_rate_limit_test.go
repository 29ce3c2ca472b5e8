package member

import (
	"encoding/json"
	"fmt"
	"net/http"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	clientv3 "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"
	"go.uber.org/zap/zapcore"
	"google.golang.org/grpc/status"

	"github.com/quorate/quorate/internal/member/etcdline"
	"github.com/quorate/quorate/internal/member/filter/writers"
	"github.com/quorate/quorate/internal/member/memberapi"
)

// TestLogFlood verifies that a client without credentials cannot push other entries out of the log. The member is a process,
// because gRPC's logger is global.
func TestLogFlood(t *testing.T) {
	t.Parallel()
	const rounds, loginsPerRound, headers = 400, 5, 20 // The large deletions alone exceed the budget of a call site.
	p := newSingleMember(t, withPlaintext(memberapi.PlaintextWithPassword), withCheapPasswords)
	p.enablePasswords()
	must(t, p.stop())
	member := p.spawn()
	awaitReady(p)

	root, auth, web := p.etcd(), pb.NewAuthClient(p.dialWithoutCert()), p.httpClientsWithoutCert()["HTTP/1.1"]
	var puts []clientv3.Op
	for i := range 100 {
		puts = append(puts, clientv3.OpPut(fmt.Sprint("/many/", i), ""))
	}
	for range rounds {
		for range loginsPerRound {
			_, err := auth.Authenticate(t.Context(), &pb.AuthenticateRequest{Name: "nobody"})
			if status.Code(err) != status.Code(rpctypes.ErrGRPCAuthFailed) {
				t.Fatalf("a login of an unknown user: %v", err)
			}
		}
		sendInvalidMetadata(t, web, headers)
		p.succeed(root.Do(t.Context(), txnOf(puts...)))
		p.succeed(root.Delete(t.Context(), "/many/", clientv3.WithPrefix()))
	}
	member.terminate(t)

	entries := parseLog(t, string(member.ErrOut))
	if len(entries) > 2000 || len(member.ErrOut) > 6*logBurstBytes {
		t.Errorf("the log has %d lines and %d bytes", len(entries), len(member.ErrOut))
	}
	const failedLogin = "a login has failed"
	entries.requireDropsCounted(t, failedLogin, rounds*loginsPerRound)
	if etcdline.BinaryVersion().Minor > 5 { // The gateway of 3.5 logs no error.
		entries.requireDropsCounted(t, "HTTP header name", rounds*headers)
	}
	if written, _ := entries.count(writers.LargeDeletionMessage); written != rounds {
		t.Errorf("the log has %d of %d large deletions", written, rounds)
	}
	for _, e := range entries {
		if e.Message == failedLogin && !strings.HasPrefix(e.Address, "127.") {
			t.Fatalf("a failed login has the address %q", e.Address)
		}
		if strings.HasPrefix(e.Message, "HTTP header name") && !strings.HasPrefix(e.Caller, "runtime/") {
			t.Fatalf("the gateway shares the rate limit of %s", e.Caller)
		}
	}
}

// sendInvalidMetadata makes the JSON gateway log an error for each header.
func sendInvalidMetadata(t *testing.T, web *httpClient, headers int) {
	t.Helper()
	request, err := http.NewRequestWithContext(t.Context(), http.MethodPost, web.url+"/v3/auth/authenticate", strings.NewReader("{"))
	must(t, err)
	for i := range headers {
		request.Header.Set(fmt.Sprint("Grpc-Metadata-a!", i), "x")
	}
	response, err := web.http.Do(request)
	must(t, err)
	must(t, response.Body.Close())
}

// TestLogRateLimit floods one call site for an hour with large entries whose messages all differ.
func TestLogRateLimit(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		const floodEntries = 3600
		out, tapped := &logBuffer{}, 0
		log := withTap(NewLogger(out, zap.NewAtomicLevel()), func(zapcore.Entry, []zapcore.Field) { tapped++ })
		input := strings.Repeat("\x00", logBurstBytes/4) // Escaped, it exceeds the whole budget.
		for i := range floodEntries {
			log.With(zap.Int("i", i)).Warn(fmt.Sprint("flood ", i, input[:truncatedMessageBytes]), zap.String("input", input))
			time.Sleep(time.Second)
		}
		log.Warn("another call site")
		time.Sleep(dropReportInterval) // No further entry triggers the last report.
		synctest.Wait()

		entries := parseLog(t, out.String())
		entries.requireDropsCounted(t, "flood", floodEntries)
		if written, _ := entries.count("another call site"); written != 1 || tapped != floodEntries+1 {
			t.Errorf("%d entries of another call site were written, and the tap saw %d entries", written, tapped)
		}
		if size := len(out.String()); size > 256<<10 {
			t.Errorf("an hour of flood wrote %d bytes", size)
		}
	})
}

// TestLogRateLimitExemptions verifies that crashes, large deletions and debug entries are neither dropped nor truncated.
func TestLogRateLimitExemptions(t *testing.T) {
	t.Parallel()
	const repeats = 10
	for level, message := range map[zapcore.Level]string{
		zapcore.DebugLevel: "detail", zapcore.WarnLevel: writers.LargeDeletionMessage,
		zapcore.DPanicLevel: "crash", zapcore.PanicLevel: "crash", zapcore.FatalLevel: "crash",
	} {
		out, input := &logBuffer{}, strings.Repeat("x", logBurstBytes)
		core := NewLogger(out, zap.NewAtomicLevelAt(zapcore.DebugLevel)).Core() // Unlike the logger, it neither panics nor exits.
		for range repeats {
			must(t, core.Write(zapcore.Entry{Level: level, Message: message}, []zapcore.Field{zap.String("input", input)}))
		}
		if written := strings.Count(out.String(), input); written != repeats {
			t.Errorf("%d of %d entries of the level %s were written in full", written, repeats, level)
		}
	}
}

type logEntry struct {
	Message                  string `json:"msg"`
	Caller, Address, Example string
	Dropped                  int
}

type logEntries []logEntry

// parseLog fails the test if a line is not JSON.
func parseLog(t *testing.T, text string) (entries logEntries) {
	t.Helper()
	for line := range strings.Lines(text) {
		var e logEntry
		if err := json.Unmarshal([]byte(line), &e); err != nil {
			t.Fatalf("a line of the log is not JSON: %s", line)
		}
		entries = append(entries, e)
	}
	return entries
}

// count returns how many entries whose message has the prefix were written, and how many are reported as dropped.
func (entries logEntries) count(prefix string) (written, dropped int) {
	for _, e := range entries {
		if strings.HasPrefix(e.Message, prefix) {
			written++
		} else if e.Message == droppedMessage && strings.HasPrefix(e.Example, prefix) {
			dropped += e.Dropped
		}
	}
	return written, dropped
}

// requireDropsCounted checks that some of the entries were written, and that all others are reported as dropped.
func (entries logEntries) requireDropsCounted(t *testing.T, prefix string, total int) {
	t.Helper()
	if written, dropped := entries.count(prefix); written == 0 || dropped == 0 || written+dropped != total {
		t.Errorf("of %d entries %q, %d were written and %d are reported as dropped", total, prefix, written, dropped)
	}
}
