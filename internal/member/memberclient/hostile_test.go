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

// An agent whose owner means harm costs the operator little memory and bounded time,
// leads it nowhere, and says little in an error.
func TestHostileAgent(t *testing.T) {
	var misled atomic.Bool
	other := httptest.NewTLSServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		misled.Store(true)
		_, _ = w.Write([]byte(`{"member":"demo-0","message":"password=hunter2"}`))
	}))
	t.Cleanup(other.Close)
	trusted := x509.NewCertPool()
	trusted.AddCert(other.Certificate())
	for i, lie := range hostile.Lies {
		t.Run(string(lie), func(t *testing.T) {
			slow := lie == hostile.Trickle || lie == hostile.Silent
			if slow {
				t.Parallel()
			}
			address := "127.19.0." + strconv.Itoa(i+1)
			l, err := net.Listen("tcp", net.JoinHostPort(address, strconv.Itoa(memberapi.Port)))
			if err != nil {
				t.Fatal(err)
			}
			defer func() { _ = l.Close() }()
			go hostile.Serve(l, &tls.Config{Certificates: other.TLS.Certificates}, hostile.Agent{Lie: lie, Elsewhere: other.URL, Member: "demo-0"})
			pool := NewPool()
			agent := Agent{Cluster: "x", Address: address, ServerName: "example.com", TLS: &tls.Config{RootCAs: trusted}}
			defer pool.Drop("x")
			ask := func() error { _, err := pool.Report(t.Context(), agent); return err }
			if !slow {
				_ = ask() // the first time the lie itself is made, in this process too
			}
			judge(t, "report", bounds.AskAgent, ask)
			judge(t, "authorize", bounds.TellAgent, func() error {
				_, err := pool.Client(agent).Authorize(context.Background(), memberapi.AuthorizeRequest{Token: "secret"})
				return err
			})
			if misled.Load() {
				t.Error("the operator followed the agent elsewhere")
			}
		})
	}
}

func judge(t *testing.T, name string, within time.Duration, call func() error) {
	t.Helper()
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	began := time.Now()
	err := call()
	took := time.Since(began)
	runtime.ReadMemStats(&after)
	allocated := (after.TotalAlloc - before.TotalAlloc) >> 10
	t.Logf("%-6s %5d ms %6d KiB %.100q", name, took.Milliseconds(), allocated, fmt.Sprint(err))
	if err == nil {
		t.Errorf("%s: the lie was believed", name)
		return
	}
	if allocated > 16<<10 { // a server's megabytes are among them
		t.Errorf("%s: the answer took %d MiB", name, allocated>>10)
	}
	if took > within+10*time.Second { // a busy machine; without a bound it never ends
		t.Errorf("%s took %s", name, took)
	}
	if said := err.Error(); len(said) > bounds.MaxText+100 || !utf8.ValidString(said) || strings.ContainsAny(said, "\x1b\r\n\u202e") || strings.Contains(said, "hunter2") {
		t.Errorf("%s: an error says what it should not: %q", name, said)
	}
}

// The longest report of nine members that can be honest arrives as it is.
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
		report.Listed = append(report.Listed, etcd.Member{ID: etcd.MemberID(i), Name: etcd.MemberName(name), PeerURLs: []string{url}, ClientURLs: []string{url}})
	}
	encoded, err := json.Marshal(report)
	if err != nil {
		t.Fatal(err)
	}
	var back memberapi.Report
	if err := bounds.Decode(strings.NewReader(string(encoded)), &back); err != nil {
		t.Fatal(err)
	}
	if again, _ := json.Marshal(back); string(again) != string(encoded) || 6*len(encoded) > bounds.MaxAnswer {
		t.Errorf("of %d bytes there remained: %s", len(encoded), again)
	}
}
