package memberclient

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"runtime"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"time"
	"unicode/utf8"

	"github.com/quorate/quorate/internal/lib/bounds"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/test/hostile"
)

// TestHostileAgent verifies that a malicious agent cannot make the operator use much memory or time, follow a
// redirect, or return long or unsafe error text.
func TestHostileAgent(t *testing.T) {
	var redirected atomic.Bool
	redirectTarget := httptest.NewTLSServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		redirected.Store(true)
		_, _ = w.Write([]byte(`{"member":"demo-0","message":"password=hunter2"}`))
	}))
	t.Cleanup(redirectTarget.Close)
	trusted := x509.NewCertPool()
	trusted.AddCert(redirectTarget.Certificate())
	for i, attack := range hostile.Attacks {
		t.Run(string(attack), func(t *testing.T) {
			slow := attack == hostile.SlowBody || attack == hostile.NoResponse
			if slow {
				t.Parallel()
			}
			address := "127.19.0." + strconv.Itoa(i+1)
			l, err := net.Listen("tcp", net.JoinHostPort(address, strconv.Itoa(memberapi.Port)))
			if err != nil {
				t.Fatal(err)
			}
			defer func() { _ = l.Close() }()
			go hostile.Serve(l, &tls.Config{Certificates: redirectTarget.TLS.Certificates},
				hostile.Agent{Attack: attack, RedirectURL: redirectTarget.URL, Member: "demo-0"})
			pool := NewPool()
			agent := Agent{Cluster: "x", Address: address, ServerName: "example.com", TLS: &tls.Config{RootCAs: trusted}}
			defer pool.Drop("x")
			fetchReport := func() error { _, err := pool.Report(t.Context(), agent); return err }
			if !slow {
				_ = fetchReport() // the first call builds the hostile response in this process, which must not be measured
			}
			requireBoundedFailure(t, "report", bounds.AgentReadTimeout, fetchReport)
			requireBoundedFailure(t, "authorize", bounds.AgentWriteTimeout, func() error {
				_, err := pool.Client(agent).Authorize(context.Background(), memberapi.AuthorizeRequest{Token: "secret"})
				return err
			})
			if redirected.Load() {
				t.Error("the operator followed the agent elsewhere")
			}
		})
	}
}

func requireBoundedFailure(t *testing.T, name string, timeout time.Duration, call func() error) {
	t.Helper()
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	startTime := time.Now()
	err := call()
	elapsed := time.Since(startTime)
	runtime.ReadMemStats(&after)
	allocated := (after.TotalAlloc - before.TotalAlloc) >> 10
	t.Logf("%-6s %5d ms %6d KiB %.100q", name, elapsed.Milliseconds(), allocated, fmt.Sprint(err))
	if err == nil {
		t.Errorf("%s: the lie was believed", name)
		return
	}
	if allocated > 16<<10 { // includes the allocations of the test server
		t.Errorf("%s: the answer took %d MiB", name, allocated>>10)
	}
	if elapsed > timeout+10*time.Second { // margin for a busy machine; without a timeout the call would never return
		t.Errorf("%s took %s", name, elapsed)
	}
	if message := err.Error(); len(message) > bounds.MaxTextBytes+100 || !utf8.ValidString(message) ||
		strings.ContainsAny(message, "\x1b\r\n\u202e") || strings.Contains(message, "hunter2") {
		t.Errorf("%s: the error text is too long or unsafe: %q", name, message)
	}
}

// TestLongestHonestReport verifies that the size limits do not alter the longest valid report of a cluster with nine
// members.
func TestLongestHonestReport(t *testing.T) {
	name := strings.Repeat("a", 54)
	url := "https://" + name + "." + strings.Repeat("b", 61) + "." + strings.Repeat("n", 63) + ".svc:2379"
	report := memberapi.Report{
		Member: etcd.MemberName(name), State: memberapi.StateRunning, Message: strings.Repeat("word, ", 160) + "end",
		Volume: memberapi.Volume{ID: "v", Authorization: &memberapi.Authorization{Token: "t"}},
		Etcd:   &memberapi.Etcd{Alarms: make([]string, 18), Corrupt: make([]etcd.MemberID, 9), NoSpace: make([]etcd.MemberID, 9)},
	}
	for i := range 9 {
		report.Volume.Authorization.Members = append(report.Volume.Authorization.Members, memberapi.Peer{Name: etcd.MemberName(name), PeerURL: url})
		report.LocalMembers = append(report.LocalMembers,
			etcd.Member{ID: etcd.MemberID(i), Name: etcd.MemberName(name), PeerURLs: []string{url}, ClientURLs: []string{url}})
	}
	encoded, err := json.Marshal(report)
	if err != nil {
		t.Fatal(err)
	}
	var decoded memberapi.Report
	if err := bounds.Decode(strings.NewReader(string(encoded)), &decoded); err != nil {
		t.Fatal(err)
	}
	if reencoded, _ := json.Marshal(decoded); string(reencoded) != string(encoded) || 6*len(encoded) > bounds.MaxResponseBytes {
		t.Errorf("of %d bytes there remained: %s", len(encoded), reencoded)
	}
}
