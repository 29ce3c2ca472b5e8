package job

import (
	"context"
	"sync"

	"github.com/quorate/quorate/internal/backup/archive"
	"github.com/quorate/quorate/internal/backup/backupformat"
)

const (
	// The lookahead is the number of segments that may be read before their turn. It starts small, because a search may end with the
	// first one. At its maximum, it keeps all requests busy while a throttled one waits.
	minLookahead, maxLookahead = 32, 2048
	// maxPrefetchBytes limits the memory of those segments, stored and decoded.
	maxPrefetchBytes = 24 << 20
)

// Visit reads the segments in parallel, with one request for each, and visits them in the given order until the first error.
// It reports one that is missing, damaged, not trusted or cannot be decrypted with an *archive.SegmentError.
func (r Reader) Visit(ctx context.Context, names []backupformat.SegmentName, visit func(archive.Segment) error) error {
	progress := beginStep(ctx, backupformat.StepSegments, int64(len(names)))
	defer progress.end()

	var readers sync.WaitGroup
	defer readers.Wait()
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	w := newWindow(len(names))
	defer w.close()

	for range min(len(names), parallelRequests) {
		readers.Go(func() {
			for slot := w.take(); slot != nil; slot = w.take() {
				segment, err := r.read(ctx, names[slot.index], func(bytes int64) error { return w.reserve(slot, bytes) })
				w.fill(slot, segment, err)
			}
		})
	}

	for range names {
		segment, err := w.awaitFirst()
		if err == nil {
			err = visit(segment)
		}
		if err != nil {
			return err
		}
		w.advance()
		progress.done.Add(1)
	}
	return nil
}

// window has the segments that are being read or wait for their visit. It is safe for concurrent use.
type window struct {
	mu sync.Mutex
	// hasRoom wakes one reader for each free place. hasMemory wakes all that wait in reserve, and isFilled the visitor.
	hasRoom, hasMemory, isFilled sync.Cond

	// slots[0] has the segment with the index visited. Slots are taken in order, so a reader always works on that one.
	slots          []*slot
	visited, total int
	bytes          int64
	isClosed       bool
}

// slot is the place of one segment in a window.
type slot struct {
	index int
	bytes int64
	// isRead is true once segment or err is set.
	isRead  bool
	segment archive.Segment
	err     error
}

func newWindow(total int) *window {
	w := &window{total: total}
	w.hasRoom.L, w.hasMemory.L, w.isFilled.L = &w.mu, &w.mu, &w.mu
	return w
}

// take returns the slot of the next segment once the lookahead allows it, or nil at the end.
func (w *window) take() *slot {
	w.mu.Lock()
	defer w.mu.Unlock()

	for !w.isClosed && w.visited+len(w.slots) < w.total {
		if len(w.slots) < min(minLookahead+w.visited, maxLookahead) {
			s := &slot{index: w.visited + len(w.slots)}
			w.slots = append(w.slots, s)
			return s
		}
		w.hasRoom.Wait()
	}
	return nil
}

// reserve waits until there is memory for more bytes of a slot. The first slot never waits, because only its visit frees any.
func (w *window) reserve(s *slot, bytes int64) error {
	w.mu.Lock()
	defer w.mu.Unlock()

	for s.index != w.visited && w.bytes+bytes > maxPrefetchBytes {
		if w.isClosed {
			return context.Canceled
		}
		w.hasMemory.Wait()
	}
	s.bytes, w.bytes = s.bytes+bytes, w.bytes+bytes
	return nil
}

func (w *window) fill(s *slot, segment archive.Segment, err error) {
	w.mu.Lock()
	defer w.mu.Unlock()

	if s.segment, s.err, s.isRead = segment, err, true; s.index == w.visited {
		w.isFilled.Signal()
	}
}

func (w *window) awaitFirst() (archive.Segment, error) {
	w.mu.Lock()
	defer w.mu.Unlock()

	for len(w.slots) == 0 || !w.slots[0].isRead {
		w.isFilled.Wait()
	}
	return w.slots[0].segment, w.slots[0].err
}

// advance drops the first slot. That makes room for one more, and the lookahead grows by another.
func (w *window) advance() {
	w.mu.Lock()
	defer w.mu.Unlock()

	w.bytes -= w.slots[0].bytes
	w.slots[0] = nil
	w.slots, w.visited = w.slots[1:], w.visited+1

	w.hasRoom.Signal()
	w.hasRoom.Signal()
	w.hasMemory.Broadcast()
}

func (w *window) close() {
	w.mu.Lock()
	defer w.mu.Unlock()

	w.isClosed = true
	w.hasRoom.Broadcast()
	w.hasMemory.Broadcast()
}
