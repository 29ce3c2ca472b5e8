package catchup

import (
	"cmp"
	"context"
	"math"
	"slices"
	"sync"
	"time"

	"go.etcd.io/etcd/api/v3/mvccpb"
	"golang.org/x/sync/semaphore"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/quorate/quorate/internal/lib/records"
	"github.com/quorate/quorate/internal/member/filter/pace"
)

// ErrUnreadable ends a stream. Its client resumes each watch where it was, perhaps on another member.
var ErrUnreadable = status.Error(codes.Unavailable, "etcdserver: the member cannot read its history now, because it stops or replaces its database")

// Database is the data of a running etcd. No method blocks a write.
type Database interface {
	// Bounds returns the revision of the last compaction, and the current one.
	Bounds() (compacted, current int64)
	// VisitRecords is a records.Visitor.
	VisitRecords(first, last int64, visit func(records.Record) bool) error
	// ReadKey returns a key as it was at a revision. It is nil if the key did not exist, or if the revision is compacted.
	ReadKey(key []byte, revision int64) (*mvccpb.KeyValue, error)
}

// Limits bound the memory of the catch-up. One revision is never divided, so it can exceed each of them.
type Limits struct {
	// A stream queues etcd's responses until they exceed both QueueBytes and QueueResponses, and then one more for each watch. etcd
	// keeps as many of any size, and no compaction can take those from the client.
	QueueBytes, QueueResponses int
	// ResponseBytes is how much a stream sends at once.
	ResponseBytes int
	// SegmentBytes is how much is read in one transaction, and CacheBytes how much of that is kept for all streams together.
	SegmentBytes, CacheBytes int
	// FragmentBytes is the size of etcd's fragments.
	FragmentBytes int
}

// DefaultLimits returns the limits for an etcd with fragments of this size. A response is as large as the window of a gRPC stream,
// and a segment is a little smaller than what the Database reads at once.
func DefaultLimits(fragmentBytes int) Limits {
	return Limits{
		QueueBytes: 1 << 20, QueueResponses: 128, ResponseBytes: 64 << 10, SegmentBytes: 768 << 10, CacheBytes: 32 << 20, FragmentBytes: fragmentBytes,
	}
}

// TinyLimits is like DefaultLimits, but lets a test reach each limit with a few small keys.
func TinyLimits(fragmentBytes int) Limits {
	return Limits{ResponseBytes: 2 * eventOverhead, SegmentBytes: 256, CacheBytes: 4 * minSegmentBytes, FragmentBytes: fragmentBytes}
}

// History reads the database for all streams of a member. It keeps what it has read last, so watches that resume together share
// one scan: the foremost waits for the database, and the others close up. It is safe for concurrent use.
//
// A cached segment never becomes wrong. Only a compaction changes old records, and read checks for one.
type History struct {
	db       Database
	limits   Limits
	loading  *semaphore.Weighted // One segment is read at a time.
	previous previousValues
	waking   chan struct{} // see yield

	mu          sync.Mutex
	segments    []*segment // sorted and disjoint
	byAge       []*segment // the oldest first
	cachedBytes int
	wasUsed     bool
}

// NewHistory returns an empty History. The caller must call Sweep about once a second.
func NewHistory(db Database, limits Limits) *History {
	return &History{db: db, limits: limits, loading: semaphore.NewWeighted(1), waking: make(chan struct{}, 1)}
}

// Sweep frees the memory that no watch has needed since the last call.
func (h *History) Sweep() {
	h.previous.sweep()

	h.mu.Lock()
	defer h.mu.Unlock()
	if !h.wasUsed {
		h.segments, h.byAge, h.cachedBytes = nil, nil, 0
	}
	h.wasUsed = false
}

// chunk is the start of a gap.
type chunk struct {
	// events are all that the watch has up to the revision through, unless the gap starts before the revision compacted.
	events             []*mvccpb.Event
	through, compacted int64
	bytes              int
}

// read returns about one response for a watch. It returns less after a few segments, so that other watches of the stream get a turn.
func (h *History) read(ctx context.Context, turn *semaphore.Weighted, missing gap) (chunk, error) {
	c := chunk{through: missing.first - 1}
	for searched := 0; c.through < missing.last && c.bytes < h.limits.ResponseBytes && searched < 4*h.limits.SegmentBytes; {
		s, err := h.findSegment(ctx, turn, c.through+1)
		if err != nil {
			return chunk{}, err
		}
		if err := s.collect(&c, missing, h.limits.ResponseBytes); err != nil {
			return chunk{}, ErrUnreadable
		}
		searched += s.bytes
	}

	// This comes last, because a compaction is announced before it removes the first record.
	c.compacted, _ = h.db.Bounds()
	return c, nil
}

// findSegment returns the segment that has a revision.
func (h *History) findSegment(ctx context.Context, turn *semaphore.Weighted, revision int64) (*segment, error) {
	if s, _ := h.findCached(revision); s != nil {
		return s, nil
	}

	for _, slot := range []*semaphore.Weighted{turn, h.loading} {
		if err := pace.Acquire(ctx, slot, 1); err != nil {
			return nil, err
		}
		defer slot.Release(1)
	}
	s, nextCached := h.findCached(revision)
	if s != nil {
		return s, nil
	}

	// etcd sends an event just before it stores its revision.
	compacted, current := h.db.Bounds()
	for ; current < revision; compacted, current = h.db.Bounds() {
		if err := pace.Sleep(ctx, time.Millisecond); err != nil {
			return nil, err
		}
	}

	s, err := readSegment(h.db, revision, current, nextCached, h.limits.SegmentBytes)
	if currentMayLackRecords := current <= max(compacted, 1); s.last < revision && currentMayLackRecords {
		s.last = min(current, nextCached-1)
	}
	if err != nil || s.last < revision {
		return nil, ErrUnreadable
	}
	h.keep(s)
	return s, nil
}

// findCached returns the segment that has a revision. Without one, it returns where the next segment begins.
func (h *History) findCached(revision int64) (found *segment, nextCached int64) {
	h.mu.Lock()
	defer h.mu.Unlock()

	h.wasUsed = true
	switch i := h.search(revision); {
	case i == len(h.segments):
		return nil, math.MaxInt64
	case h.segments[i].first > revision:
		return nil, h.segments[i].first
	default:
		return h.segments[i], 0
	}
}

// search returns the index of the first segment that does not end before a revision.
func (h *History) search(revision int64) int {
	i, _ := slices.BinarySearchFunc(h.segments, revision, func(s *segment, revision int64) int { return cmp.Compare(s.last, revision) })
	return i
}

// keep adds a segment to the cache, in place of the oldest ones.
func (h *History) keep(s *segment) {
	h.mu.Lock()
	defer h.mu.Unlock()

	for h.cachedBytes += s.memory(); h.cachedBytes > h.limits.CacheBytes && len(h.byAge) > 0; {
		oldest := h.byAge[0]
		i := h.search(oldest.first)
		h.segments, h.byAge = slices.Delete(h.segments, i, i+1), slices.Delete(h.byAge, 0, 1)
		h.cachedBytes -= oldest.memory()
	}
	h.segments, h.byAge = slices.Insert(h.segments, h.search(s.first), s), append(h.byAge, s)
}
