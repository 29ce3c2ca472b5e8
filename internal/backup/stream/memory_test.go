package stream

import (
	"crypto/sha256"
	"io"
	"math/rand"
	"runtime"
	"runtime/debug"
	"runtime/metrics"
	"sync"
	"testing"
	"time"

	"github.com/quorate/quorate/internal/backup/backupformat"
)

// generateSnapshot streams a snapshot of any size without holding it in memory.
func generateSnapshot(pages int) io.Reader {
	return AppendChecksum(io.LimitReader(halfRandomReader{rand.New(rand.NewSource(1))}, int64(pages*pageSize)))
}

// halfRandomReader is an endless stream that is half random bytes and half zeros.
type halfRandomReader struct{ random *rand.Rand }

func (h halfRandomReader) Read(p []byte) (int, error) {
	_, _ = h.random.Read(p[:len(p)/2])
	clear(p[len(p)/2:])
	return len(p), nil
}

// maxHeapGrowth is how many bytes a stream may add to the test's heap.
const maxHeapGrowth = 64 << 20

// TestMemory verifies that the peak heap size during encoding and decoding stays below a fixed limit, regardless of
// the snapshot's size.
func TestMemory(t *testing.T) {
	if testing.Short() {
		t.Skip("compresses and encrypts 600 MiB")
	}
	key := newKey(t)
	o := Options{Compression: backupformat.CompressionZstd, Recipients: key.recipients}
	small := measurePeakHeap(t, o, key.identities, 8)
	large := measurePeakHeap(t, o, key.identities, 300<<20/pageSize)
	t.Logf("peak heap: %.1f MiB for 4 KiB, %.1f MiB for 300 MiB", float64(small)/(1<<20), float64(large)/(1<<20))
	if small > maxHeapGrowth || large > maxHeapGrowth {
		t.Errorf("peak heap %d and %d bytes above the start, want at most %d", small, large, maxHeapGrowth)
	}
}

func measurePeakHeap(t *testing.T, o Options, ids Identities, pages int) uint64 {
	t.Helper()
	runtime.GC()
	debug.FreeOSMemory()
	start := heapBytesInUse()
	highest := start // only the watcher goroutine uses this until it exits
	stop := make(chan struct{})
	var watcher sync.WaitGroup
	watcher.Go(func() {
		tick := time.NewTicker(time.Millisecond)
		defer tick.Stop()
		for {
			highest = max(highest, heapBytesInUse())
			select {
			case <-stop:
				return
			case <-tick.C:
			}
		}
	})
	// Encode twice, because the manifest is known only after a complete pass.
	sums, err := Encode(io.Discard, generateSnapshot(pages), o)
	must(t, err)
	reader, writer := io.Pipe()
	go func() {
		// The ciphertext differs on each run, but the memory use does not.
		_, err := Encode(writer, generateSnapshot(pages), o)
		writer.CloseWithError(err)
	}()
	r, err := NewReader(reader, newManifest(o, sums), ids)
	must(t, err)
	n, err := io.Copy(io.Discard, r)
	r.Close()
	if n != int64(pages*pageSize+sha256.Size) {
		t.Errorf("%d bytes came back: %v", n, err)
	}
	close(stop)
	watcher.Wait()
	return highest - start
}

// heapBytesInUse returns the size of the heap, including garbage and unused space in allocated spans.
func heapBytesInUse() uint64 {
	samples := []metrics.Sample{{Name: "/memory/classes/heap/objects:bytes"}, {Name: "/memory/classes/heap/unused:bytes"}}
	metrics.Read(samples)
	return samples[0].Value.Uint64() + samples[1].Value.Uint64()
}
