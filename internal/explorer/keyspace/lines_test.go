//go:build lines

package keyspace

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"testing"
	"time"

	"github.com/quorate/quorate/test/freeport"
)

// TestLinesLevels verifies that listing and fencing work on etcd 3.5 and 3.6, which cannot stream ranges.
// KEYSPACE_TEST_LINES is the directory of their binaries, which `make test-lines` builds.
func TestLinesLevels(t *testing.T) {
	binaries, err := filepath.Glob(filepath.Join(os.Getenv("KEYSPACE_TEST_LINES"), "*.etcd"))
	if err != nil || len(binaries) < 2 {
		t.Fatalf("want etcd binaries of two minor versions: %v, %v", binaries, err)
	}
	for _, binary := range binaries {
		t.Run(filepath.Base(binary), func(t *testing.T) {
			t.Parallel()
			c, err := Open(t.Context(), Target{Endpoints: []string{startEtcd(t, binary)}})
			must(t, err)
			t.Cleanup(c.Close)
			for deadline := time.Now().Add(time.Minute); ; time.Sleep(100 * time.Millisecond) {
				m := c.Members(t.Context())[0]
				if m.Err == nil {
					break
				}
				if time.Now().After(deadline) {
					t.Fatal(m.Err)
				}
			}
			checkListChanges(t, c)
			checkRandomTrees(t, c, 15, false) // The Client must detect that the member cannot stream.
			if !c.members[0].noStreaming.Load() {
				t.Error("the client assumes that the member can stream")
			}
			checkFencing(t, c)
			checkHealth(t, c)
			checkRestrictedUser(t, startEtcd(t, binary))
		})
	}
}

// startEtcd runs an etcd binary and returns its client URL.
func startEtcd(t *testing.T, binary string) string {
	t.Helper()
	client, peer, dir := "http://"+freeport.Address(t), "http://"+freeport.Address(t), t.TempDir()
	config := filepath.Join(dir, "etcd.yaml")
	text := fmt.Sprintf("name: a\ndata-dir: %[1]s/data\nlog-level: error\nunsafe-no-fsync: true\n"+
		"listen-client-urls: %[2]s\nadvertise-client-urls: %[2]s\n"+
		"listen-peer-urls: %[3]s\ninitial-advertise-peer-urls: %[3]s\ninitial-cluster: a=%[3]s\n", dir, client, peer)
	must(t, os.WriteFile(config, []byte(text), 0o600))
	etcd := exec.Command(binary, config)
	etcd.Stderr = os.Stderr
	must(t, etcd.Start())
	t.Cleanup(func() {
		_ = etcd.Process.Kill()
		_ = etcd.Wait()
	})
	return client
}
