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

// serveEnv makes the test's binary a shared explorer for an endpoint: the heap must be its own.
const serveEnv = "QUORATE_TEST_SERVE"

func TestMain(m *testing.M) {
	if endpoint := os.Getenv(serveEnv); endpoint != "" {
		panic(serveShared(endpoint))
	}
	os.Exit(m.Run())
}

func serveShared(endpoint string) error {
	debug.SetMemoryLimit(80 << 20) // as cmd/explorer does
	var places localVisitor
	for _, id := range []string{"etcd", "tenant"} {
		place := placeAt(keyspace.Target{Endpoints: []string{endpoint}})
		place.ID = id
		places = append(places, place)
	}
	listener, err := net.FileListener(os.Stdin)
	if err != nil {
		return err
	}
	server := &Server{Shared: true, Log: slog.Default(), IsHost: func(string) bool { return true },
		Authenticate: func(*http.Request) (Visitor, error) { return places, nil }}
	return server.Serve(context.Background(), narrow{listener})
}

func startShared(t *testing.T, endpoint string) (_ *browser, peakMiB func() int) {
	t.Helper()
	listener, log := listen(t), &logged{}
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
	return &browser{T: t, Client: &http.Client{Timeout: 2 * time.Minute}, base: "http://" + listener.Addr().String(), log: log}, func() (kib int) {
		status, err := os.ReadFile(fmt.Sprintf("/proc/%d/status", process.Process.Pid))
		must(t, err)
		_, peak, _ := strings.Cut(string(status), "VmHWM:")
		_, err = fmt.Sscan(peak, &kib)
		must(t, err)
		return kib >> 10
	}
}

// One tenant sends many costly requests and does not read the answers. Another one's watch goes on.
func TestTenantCannotFillTheMemory(t *testing.T) {
	if testing.Short() {
		t.Skip("fills the memory of a process")
	}
	const podLimitMiB = 512
	_, etcd, members := cluster(t, "a")
	large := strings.Repeat("<", maxShown) // six times as long in JSON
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
		"values":    {"GET", at("value", "key", "large"), "", 100},
		"conflicts": {"DELETE", at("value", "key", "large", "modified", "1"), "", 100},
		"previews":  {"POST", at("preview"), `{"key":"eA","text":"` + large + `"}`, 100},
		"long keys": {"GET", at("level", "prefix", "long/"), "", 60},
		"leases":    {"GET", at("leases"), "", 30},
		"watches":   {"GET", at("watch", "prefix", "long/", "revision", revision), "", maxWatches},
	} {
		t.Run(name, func(t *testing.T) {
			b, peakMiB := startShared(t, members[0].Client)
			watch := b.watch("prefix", name, "revision", revision)
			var requests sync.WaitGroup
			for range attack.requests {
				requests.Go(func() {
					request, _ := http.NewRequestWithContext(t.Context(), attack.method, b.base+ofTenant(attack.path), strings.NewReader(attack.body))
					if answer, err := b.Do(request); err == nil {
						t.Cleanup(func() { _ = answer.Body.Close() })
						_, _ = io.CopyN(io.Discard, answer.Body, 1000)
					}
				})
			}
			requests.Wait()
			t.Logf("the explorer took %d MiB", peakMiB())
			if peakMiB() > podLimitMiB {
				t.Errorf("its pod has %d MiB", podLimitMiB)
			}
			putKey(t, etcd, name, "1")
			for !strings.Contains(watch.Text(), encode(name)) {
				if !watch.Scan() {
					t.Fatalf("the other tenant's watch has ended: %v", watch.Err())
				}
			}
		})
	}
}

func ofTenant(path string) string { return strings.Replace(path, "/etcd/", "/tenant/", 1) }

func TestAnswerThatIsTooLarge(t *testing.T) {
	_, etcd, members := cluster(t, "a")
	for i := range 10 {
		putKey(t, etcd, fmt.Sprint(i, strings.Repeat("k", 1300<<10)), "")
	}
	b, _ := startShared(t, members[0].Client)
	if _, text := b.ask("GET", at("search", "text", "none"), nil); !strings.Contains(text, "use kubectl quorate") {
		t.Errorf("got %.500s", text)
	}
}
