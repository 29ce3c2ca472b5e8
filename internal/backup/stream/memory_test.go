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

// generate is a snapshot of any size that nobody holds.
func generate(pages int) io.Reader {
	return Database(io.LimitReader(halfRandom{rand.New(rand.NewSource(1))}, int64(pages*page)))
}

// halfRandom has no end, and half of it compresses.
type halfRandom struct{ from *rand.Rand }

func (h halfRandom) Read(p []byte) (int, error) {
	_, _ = h.from.Read(p[:len(p)/2])
	clear(p[len(p)/2:])
	return len(p), nil
}

// limit is what a stream may hold above what the test holds anyway.
const limit = 64 << 20

// TestMemory streams there and back, and holds the most that the heap had while
// that went on under a bound that knows nothing of the size.
func TestMemory(t *testing.T) {
	key := newKey(t)
	o := Options{Compression: backupformat.CompressionZstd, Recipients: key.recipients}
	small := peak(t, o, key.identities, 8)
	large := peak(t, o, key.identities, 300<<20/page)
	t.Logf("peak heap: %.1f MiB for 4 KiB, %.1f MiB for 300 MiB", float64(small)/(1<<20), float64(large)/(1<<20))
	if small > limit || large > limit {
		t.Errorf("peak heap %d and %d bytes above the start, want at most %d", small, large, limit)
	}
}

func peak(t *testing.T, o Options, ids Identities, pages int) uint64 {
	t.Helper()
	runtime.GC()
	debug.FreeOSMemory()
	start := inUse()
	highest := start // the watcher's alone, until it has ended
	stop := make(chan struct{})
	var watcher sync.WaitGroup
	watcher.Go(func() {
		tick := time.NewTicker(time.Millisecond)
		defer tick.Stop()
		for {
			highest = max(highest, inUse())
			select {
			case <-stop:
				return
			case <-tick.C:
			}
		}
	})
	// The manifest is known only after the whole stream, so it goes twice.
	sums, err := Encode(io.Discard, generate(pages), o)
	must(t, err)
	reader, writer := io.Pipe()
	go func() {
		// An encrypted stream differs each time; what is held does not.
		_, err := Encode(writer, generate(pages), o)
		writer.CloseWithError(err)
	}()
	r, err := NewReader(reader, described(o, sums), ids)
	must(t, err)
	n, err := io.Copy(io.Discard, r)
	r.Close()
	if n != int64(pages*page+sha256.Size) {
		t.Errorf("%d bytes came back: %v", n, err)
	}
	close(stop)
	watcher.Wait()
	return highest - start
}

// inUse is what the heap occupies, garbage and room for more included.
func inUse() uint64 {
	samples := []metrics.Sample{{Name: "/memory/classes/heap/objects:bytes"}, {Name: "/memory/classes/heap/unused:bytes"}}
	metrics.Read(samples)
	return samples[0].Value.Uint64() + samples[1].Value.Uint64()
}
