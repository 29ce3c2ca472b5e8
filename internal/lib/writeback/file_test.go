package writeback

import (
	"bytes"
	"errors"
	"os"
	"path/filepath"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
)

// TestFile verifies that files of various sizes around flushSize are written completely.
func TestFile(t *testing.T) {
	t.Parallel()
	for _, size := range []int{0, 1, flushSize - 1, flushSize, 5*flushSize + 7} {
		path := filepath.Join(t.TempDir(), "file")
		file, err := os.Create(path)
		if err != nil {
			t.Fatal(err)
		}
		want := bytes.Repeat([]byte("quorate"), size/7+1)[:size]
		f := New(file)
		for rest := want; len(rest) > 0; {
			n, err := f.Write(rest[:min(len(rest), 300_001)])
			if err != nil {
				t.Fatal(err)
			}
			rest = rest[n:]
		}
		if err := errors.Join(f.Finish(), file.Close()); err != nil {
			t.Fatal(err)
		}
		if got, err := os.ReadFile(path); err != nil || !bytes.Equal(got, want) {
			t.Errorf("%d bytes were written and %d are there: %v", size, len(got), err)
		}
	}
}

// failingDisk fails only its first sync, just as the kernel reports a write error only once.
type failingDisk struct{ syncCount int }

var errIO = errors.New("input/output error")

func (d *failingDisk) Write(p []byte) (int, error) { return len(p), nil }

func (d *failingDisk) Sync() error {
	if d.syncCount++; d.syncCount == 1 {
		return errIO
	}
	return nil
}

// TestFailedSync verifies that both Write and Finish return the error of an earlier background sync.
func TestFailedSync(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		device := &failingDisk{}
		f := New(device)
		if _, err := f.Write(make([]byte, flushSize)); err != nil {
			t.Fatal(err)
		}
		synctest.Wait()
		if _, err := f.Write(make([]byte, 1)); !errors.Is(err, errIO) {
			t.Errorf("Write after a failed sync returned %v", err)
		}
		if err := f.Finish(); !errors.Is(err, errIO) {
			t.Errorf("after %d syncs: %v", device.syncCount, err)
		}
	})
}

// blockingDisk blocks every sync until the channel is closed.
type blockingDisk chan struct{}

func (blockingDisk) Write(p []byte) (int, error) { return len(p), nil }
func (s blockingDisk) Sync() error               { <-s; return nil }

// TestSlowDisk verifies that writes continue during a sync, and block when maxUnflushedBytes have accumulated.
func TestSlowDisk(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		disk := make(blockingDisk)
		f, chunk := New(disk), make([]byte, flushSize)
		var written atomic.Int64
		var wg sync.WaitGroup
		wg.Go(func() {
			for written.Load() < 3*maxUnflushedBytes {
				n, _ := f.Write(chunk)
				written.Add(int64(n))
			}
		})
		synctest.Wait()
		if got, want := written.Load(), int64(flushSize+maxUnflushedBytes); got != want {
			t.Errorf("%d bytes were written before the first sync ended, want %d", got, want)
		}
		close(disk)
		wg.Wait()
		if err := f.Finish(); err != nil {
			t.Error(err)
		}
	})
}
