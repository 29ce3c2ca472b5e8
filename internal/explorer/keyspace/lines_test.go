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

// TestLinesLevels: etcd 3.5 and 3.6, which cannot stream, show the same levels, and can be fenced. KEYSPACE_TEST_LINES is the folder of their
// programs; `make test-lines` builds them.
func TestLinesLevels(t *testing.T) {
	programs, err := filepath.Glob(filepath.Join(os.Getenv("KEYSPACE_TEST_LINES"), "*.etcd"))
	if err != nil || len(programs) < 2 {
		t.Fatalf("etcd of two lines is to be there: %v, %v", programs, err)
	}
	for _, program := range programs {
		t.Run(filepath.Base(program), func(t *testing.T) {
			t.Parallel()
			c, err := Open(t.Context(), Target{Endpoints: []string{serve(t, program)}})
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
			agreeOnTrees(t, c, 15, false) // it finds out by itself
			if !c.members[0].counts.Load() {
				t.Error("it was taken for one that streams")
			}
			fenced(t, c)
		})
	}
}

// serve runs an etcd, and returns where it serves clients.
func serve(t *testing.T, program string) string {
	t.Helper()
	client, peer, dir := "http://"+freeport.Address(t), "http://"+freeport.Address(t), t.TempDir()
	config := filepath.Join(dir, "etcd.yaml")
	text := fmt.Sprintf("name: a\ndata-dir: %[1]s/data\nlog-level: error\nunsafe-no-fsync: true\n"+
		"listen-client-urls: %[2]s\nadvertise-client-urls: %[2]s\n"+
		"listen-peer-urls: %[3]s\ninitial-advertise-peer-urls: %[3]s\ninitial-cluster: a=%[3]s\n", dir, client, peer)
	must(t, os.WriteFile(config, []byte(text), 0o600))
	etcd := exec.Command(program, config)
	etcd.Stderr = os.Stderr
	must(t, etcd.Start())
	t.Cleanup(func() {
		_ = etcd.Process.Kill()
		_ = etcd.Wait()
	})
	return client
}
