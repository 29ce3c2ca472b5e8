package member

import (
	"io"
	"os"
	"path/filepath"
	"testing"

	"go.etcd.io/etcd/server/v3/etcdserver/api/snap"
	"go.uber.org/zap"
	"golang.org/x/sys/unix"

	"github.com/quorate/quorate/internal/member/volume"
	"github.com/quorate/quorate/test/tier"
)

// TestIncomingSnapshotIsFlushedEarly lets etcd's own code receive a database in parts. The kernel or another process may flush
// one part, but not each of them in time.
func TestIncomingSnapshotIsFlushedEarly(t *testing.T) {
	t.Parallel()
	dir := volume.Layout(newFormedCluster(t, 1)[0].config.Dir).SnapDir()
	reader, writer := io.Pipe()
	done := make(chan struct{})
	go func() { _, _ = snap.New(zap.NewNop(), dir).SaveDBFrom(reader, 1); close(done) }()
	defer func() { writer.CloseWithError(io.ErrUnexpectedEOF); <-done }()
	sendPart := func() {
		_, err := writer.Write(make([]byte, 128<<10))
		must(t, err)
	}
	sendPart()
	paths, err := filepath.Glob(filepath.Join(dir, "tmp*"))
	if len(paths) != 1 {
		t.Fatalf("want one temporary file, got %q, %v", paths, err)
	}
	f, err := os.Open(paths[0])
	must(t, err)
	defer f.Close()

	flushes := 0
	waitFor(t, "20 parts to be flushed", func() bool {
		var pages unix.Cachestat_t
		if err := unix.Cachestat(uint(f.Fd()), &unix.CachestatRange{}, &pages, 0); err != nil {
			tier.Lacks(t, "cachestat needs Linux 6.5: %v", err)
		}
		if pages.Dirty == 0 {
			flushes++
			sendPart()
		}
		return flushes == 20
	})
}
