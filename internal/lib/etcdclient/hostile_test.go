package etcdclient

import (
	"bufio"
	"context"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"encoding/pem"
	"fmt"
	"net"
	"net/http/httptest"
	"os"
	"os/exec"
	"strings"
	"sync/atomic"
	"testing"
	"time"
	"unicode/utf8"

	_ "google.golang.org/grpc/encoding/gzip" // the operator's packages bring it too

	"github.com/quorate/quorate/internal/lib/bounds"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/test/hostile"
)

// callResult is the outcome of one client call in the child process.
type callResult struct {
	Call     string
	Duration time.Duration
	Err      string
	PeakKiB  int64 // peak memory of the process so far
}

// childEndpointEnv makes the test binary run as a child process that queries the given endpoint. The child's peak
// memory shows the cost of the responses.
const childEndpointEnv = "QUORATE_TEST_ASK"

func TestMain(m *testing.M) {
	if endpoint := os.Getenv(childEndpointEnv); endpoint != "" {
		runChildClient(endpoint, []byte(os.Getenv(childEndpointEnv+"_ROOTS")))
		return
	}
	os.Exit(m.Run())
}

func runChildClient(endpoint string, caPEM []byte) {
	rootCAs := x509.NewCertPool()
	rootCAs.AppendCertsFromPEM(caPEM)
	target := Target{Endpoints: []string{endpoint}, TLS: &tls.Config{RootCAs: rootCAs}, ServerName: "example.com"}
	c, err := NewPool().Get("x", target, "1")
	if err != nil {
		panic(err)
	}
	ctx, cancel := context.WithTimeout(context.Background(), 20*time.Second)
	defer cancel()
	out := json.NewEncoder(os.Stdout)
	_ = out.Encode(callResult{Call: "nothing", PeakKiB: readPeakMemory()})
	for _, call := range []struct {
		name string
		run  func() error
	}{
		{"MemberList", func() error { _, err := c.MemberList(ctx); return err }},
		{"WriteNoOp", func() error { return c.WriteNoOp(ctx) }},
		{"Promote", func() error { return c.Promote(ctx, 2) }},
		{"HashKVs", func() error {
			ctx, cancel := context.WithTimeout(ctx, time.Second)
			defer cancel()
			_, err := c.HashKVs(ctx, 1)
			return err
		}},
	} {
		start := time.Now()
		result := callResult{Call: call.name}
		if err := call.run(); err != nil {
			result.Err = err.Error()
		}
		result.Duration, result.PeakKiB = time.Since(start), readPeakMemory()
		_ = out.Encode(result)
	}
}

func readPeakMemory() (kib int64) {
	file, err := os.Open("/proc/self/status")
	if err != nil {
		panic(err)
	}
	defer func() { _ = file.Close() }()
	for lines := bufio.NewScanner(file); lines.Scan(); {
		if _, err := fmt.Sscanf(lines.Text(), "VmHWM: %d kB", &kib); err == nil {
			return kib
		}
	}
	panic("/proc/self/status has no VmHWM line")
}

// TestHostileEtcd verifies that a malicious member cannot make the client use much memory or time, connect to another
// address, or return a long or unsafe error message.
func TestHostileEtcd(t *testing.T) {
	t.Parallel()
	certServer := httptest.NewTLSServer(nil)
	certServer.Close()
	keyPair := certServer.TLS.Certificates[0]
	redirectTarget, err := net.Listen("tcp", "127.0.0.1:0")
	must(t, err)
	t.Cleanup(func() { _ = redirectTarget.Close() })
	var redirected atomic.Bool
	go func() {
		if c, err := redirectTarget.Accept(); err == nil {
			redirected.Store(true)
			_ = c.Close()
		}
	}()
	for _, attack := range hostile.Attacks {
		for _, onlyMethod := range []string{"", "Alarm"} { // "" also attacks Status, which is the first call of every change.
			t.Run(strings.TrimSuffix(string(attack)+"/"+onlyMethod, "/"), func(t *testing.T) {
				t.Parallel()
				l, err := net.Listen("tcp", "127.0.0.1:0")
				must(t, err)
				defer func() { _ = l.Close() }()
				go hostile.Serve(l, &tls.Config{Certificates: []tls.Certificate{keyPair}},
					hostile.Etcd{Attack: attack, OnlyMethod: onlyMethod, RedirectAddress: redirectTarget.Addr().String()})
				checkCallResults(t, attack, onlyMethod, queryInChildProcess(t, "https://"+l.Addr().String(), certServer.Certificate()))
			})
		}
	}
	t.Cleanup(func() {
		if redirected.Load() {
			t.Error("the operator connected to an address that a member named")
		}
	})
}

func queryInChildProcess(t *testing.T, endpoint string, root *x509.Certificate) []callResult {
	t.Helper()
	child := exec.CommandContext(t.Context(), os.Args[0])
	child.Env = append(os.Environ(), childEndpointEnv+"="+endpoint, childEndpointEnv+"_ROOTS="+encodeCertPEM(root))
	child.Stderr = os.Stderr
	out, err := child.Output()
	must(t, err)
	var results []callResult
	for decoder := json.NewDecoder(strings.NewReader(string(out))); decoder.More(); {
		var result callResult
		must(t, decoder.Decode(&result))
		results = append(results, result)
	}
	return results
}

func checkCallResults(t *testing.T, attack hostile.Attack, onlyMethod string, results []callResult) {
	t.Helper()
	if len(results) != 5 {
		t.Fatalf("the child process reported only %v", results)
	}
	baselineKiB := results[0].PeakKiB
	for _, result := range results[1:] {
		t.Logf("%-10s %5d ms %4d MiB %.100q", result.Call, result.Duration.Milliseconds(), (result.PeakKiB-baselineKiB)>>10, result.Err)
		if result.PeakKiB-baselineKiB > 16<<10 {
			t.Errorf("%s: the answer took %d MiB", result.Call, (result.PeakKiB-baselineKiB)>>10)
		}
		if result.Duration > 3*bounds.EtcdWriteTimeout { // The factor allows for a busy machine. Without a timeout, the call would take 20 s.
			t.Errorf("%s took %s", result.Call, result.Duration)
		}
		if len(result.Err) > bounds.MaxTextBytes+100 || !utf8.ValidString(result.Err) || strings.ContainsAny(result.Err, "\x1b\r\n\u202e") {
			t.Errorf("%s: the error message is not sanitized: %q", result.Call, result.Err)
		}
		if result.Err == "" && attack != hostile.Redirect && (onlyMethod == "" || result.Call == "WriteNoOp") {
			t.Errorf("%s: the malicious response was accepted", result.Call)
		}
	}
}

// TestLongestHonestMemberList verifies that the largest legitimate member list is well within all limits.
func TestLongestHonestMemberList(t *testing.T) {
	t.Parallel()
	list := MemberList{ClusterID: 1}
	url := "https://" + strings.Repeat("a", 54) + "." + strings.Repeat("b", 61) + "." + strings.Repeat("n", 63) + ".svc:2379"
	for i := range 9 {
		list.Members = append(list.Members, etcd.Member{
			ID: etcd.MemberID(i), Name: etcd.MemberName(strings.Repeat("a", 54)), PeerURLs: []string{url}, ClientURLs: []string{url},
		})
	}
	encoded, err := json.Marshal(list)
	must(t, err)
	var decoded MemberList
	must(t, bounds.Decode(strings.NewReader(string(encoded)), &decoded))
	if reencoded, _ := json.Marshal(decoded); string(reencoded) != string(encoded) || 8*len(encoded) > bounds.MaxResponseBytes {
		t.Errorf("the list of %d bytes is too close to the limit, or decoding changed it: %s", len(encoded), reencoded)
	}
}

func encodeCertPEM(c *x509.Certificate) string {
	return string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: c.Raw}))
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
