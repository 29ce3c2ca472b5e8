package explorer

import (
	"context"
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/http"
	"os"
	"os/exec"
	"runtime/debug"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/quorate/quorate/internal/explorer/keyspace"
)

// serveEnv names a variable that makes the test binary run a shared explorer for the given endpoint. The explorer
// needs its own process because it measures the heap.
const serveEnv = "QUORATE_TEST_SERVE"

func TestMain(m *testing.M) {
	if endpoint := os.Getenv(serveEnv); endpoint != "" {
		panic(serveShared(endpoint))
	}
	os.Exit(m.Run())
}

func serveShared(endpoint string) error {
	debug.SetMemoryLimit(80 << 20) // as cmd/explorer does
	var targets localUser
	for _, id := range []string{"etcd", "tenant"} {
		target := newTestTarget(keyspace.Target{Endpoints: []string{endpoint}})
		target.ID = id
		targets = append(targets, target)
	}
	listener, err := net.FileListener(os.Stdin)
	if err != nil {
		return err
	}
	server := &Server{Shared: true, Log: slog.Default(), IsAllowedHost: func(string) bool { return true },
		Authenticate: func(*http.Request) (User, error) { return targets, nil }}
	return server.Serve(context.Background(), smallBufferListener{listener})
}

func startShared(t *testing.T, endpoint string) (_ *browser, peakMiB func() int) {
	t.Helper()
	listener, log := listen(t), &logBuffer{}
	socket, err := listener.(*net.TCPListener).File()
	must(t, err)
	defer func() { _, _ = socket.Close(), listener.Close() }()
	process := exec.CommandContext(t.Context(), os.Args[0])
	process.Env, process.Stdin, process.Stderr = append(os.Environ(), serveEnv+"="+endpoint), socket, log
	must(t, process.Start())
	t.Cleanup(func() {
		_ = process.Wait()
		t.Logf("the explorer's log:\n%.3000s", log)
	})
	return &browser{T: t, Client: &http.Client{Timeout: 2 * time.Minute}, baseURL: "http://" + listener.Addr().String(), log: log}, func() (kib int) {
		status, err := os.ReadFile(fmt.Sprintf("/proc/%d/status", process.Process.Pid))
		must(t, err)
		_, peak, _ := strings.Cut(string(status), "VmHWM:")
		_, err = fmt.Sscan(peak, &kib)
		must(t, err)
		return kib >> 10
	}
}

// TestTenantCannotFillTheMemory verifies that the explorer stays within its memory limit when one tenant sends many
// expensive requests without reading the responses, and that another tenant's watch continues.
func TestTenantCannotFillTheMemory(t *testing.T) {
	if testing.Short() {
		t.Skip("fills the memory of a process")
	}
	const podLimitMiB = 512
	_, etcd, members := startCluster(t, "a")
	large := strings.Repeat("<", maxDisplayBytes) // JSON escaping makes this six times as long.
	revision := strconv.FormatInt(putKey(t, etcd, "large", large), 10)
	lease, err := etcd.Grant(t.Context(), 3600)
	must(t, err)
	for i := range 10 {
		_, err := etcd.Put(t.Context(), fmt.Sprint("long/", i, large), "", clientv3.WithLease(lease.ID))
		must(t, err)
	}
	for name, attack := range map[string]struct {
		method, path, body string
		requests           int
	}{
		"values":    {"GET", apiPath("value", "key", "large"), "", 100},
		"conflicts": {"DELETE", apiPath("value", "key", "large", "modified", "1"), "", 100},
		"previews":  {"POST", apiPath("preview"), `{"key":"eA","text":"` + large + `"}`, 100},
		"long keys": {"GET", apiPath("level", "prefix", "long/"), "", 60},
		"diffs":     {"POST", apiPath("writes/diff"), `{"key":"eA","bytes":"` + encodeBase64(large) + `"}`, 100},
		"exports":   {"GET", apiPath("export"), "", 30},
		"leases":    {"GET", apiPath("leases"), "", 30},
		"usage":     {"GET", apiPath("usage"), "", 30},
		"watches":   {"GET", apiPath("watch", "prefix", "long/", "revision", revision), "", maxWatches},
	} {
		t.Run(name, func(t *testing.T) {
			b, peakMiB := startShared(t, members[0].ClientURL)
			watch := b.watch("prefix", name, "revision", revision)
			var requests sync.WaitGroup
			for range attack.requests {
				requests.Go(func() {
					request, _ := http.NewRequestWithContext(t.Context(), attack.method, b.baseURL+tenantPath(attack.path), strings.NewReader(attack.body))
					if resp, err := b.Do(request); err == nil {
						t.Cleanup(func() { _ = resp.Body.Close() })
						_, _ = io.CopyN(io.Discard, resp.Body, 1000)
					}
				})
			}
			requests.Wait()
			t.Logf("the explorer took %d MiB", peakMiB())
			if peakMiB() > podLimitMiB {
				t.Errorf("the explorer exceeded the pod's limit of %d MiB", podLimitMiB)
			}
			putKey(t, etcd, name, "1")
			for !strings.Contains(watch.Text(), encodeBase64(name)) {
				if !watch.Scan() {
					t.Fatalf("the other tenant's watch has ended: %v", watch.Err())
				}
			}
		})
	}
}

func tenantPath(path string) string { return strings.Replace(path, "/etcd/", "/tenant/", 1) }

func TestOversizedEtcdResponse(t *testing.T) {
	_, etcd, members := startCluster(t, "a")
	for i := range 10 {
		putKey(t, etcd, fmt.Sprint(i, strings.Repeat("k", 1300<<10)), "")
	}
	b, _ := startShared(t, members[0].ClientURL)
	if _, text := b.fetch("GET", apiPath("search", "text", "none"), nil); !strings.Contains(text, "use kubectl quorate") {
		t.Errorf("got %.500s", text)
	}
}
