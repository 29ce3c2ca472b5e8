package writers

import (
	"bytes"
	"net/netip"
	"sync"
	"time"

	"github.com/quorate/quorate/internal/lib/bounds"
	"github.com/quorate/quorate/internal/lib/history"
	"github.com/quorate/quorate/internal/member/filter/etcdrpc"
)

// These limits keep a writeRecord below 10 MiB.
const (
	maxRecordedWrites = 1 << 16
	// maxRecordedDeletions applies to each of the deletionClasses, which begin at 1, 10, 100 and 1,000 keys.
	maxRecordedDeletions, deletionClasses = 2048, 4
	maxRecordedRangeBytes                 = 256
)

// write is one revision that this member has served. It has no pointers, so it retains nothing, and the garbage collector skips it.
type write struct {
	revision, unixMilli int64
	address             [16]byte
	user                [history.MaxUserBytes]byte
	userBytes           uint8
	revokedLease        bool
}

func newWrite(revision int64, user string, address netip.Addr) write {
	w := write{revision: revision, unixMilli: time.Now().UnixMilli(), address: address.As16()}
	w.userBytes = uint8(copy(w.user[:], bounds.Truncate(user, len(w.user))))
	return w
}

func (w *write) toWriter() *history.Writer {
	writer := &history.Writer{User: string(w.user[:w.userBytes]), Time: time.UnixMilli(w.unixMilli).UTC(), RevokedLease: w.revokedLease}
	if address := netip.AddrFrom16(w.address); !address.IsUnspecified() {
		writer.Address = address.Unmap()
	}
	return writer
}

// scopedWrite is a write with a range in which it has changed a key.
type scopedWrite struct {
	write
	scope etcdrpc.KeyRange
}

// ring holds the last elements that were added. It takes no memory until the first one.
type ring[T any] struct {
	elements []T
	next     int
}

func (r *ring[T]) add(element T, capacity int) {
	if r.elements == nil {
		r.elements = make([]T, capacity)
	}
	r.elements[r.next], r.next = element, (r.next+1)%capacity
}

// visit calls visit for each place, with mu held. It releases mu often, because writes wait for it.
func (r *ring[T]) visit(mu *sync.Mutex, visit func(*T)) {
	const batchSize = 512
	for first, isLast := 0, false; !isLast; first += batchSize {
		mu.Lock()
		for i := first; i < min(first+batchSize, len(r.elements)); i++ {
			visit(&r.elements[i])
		}
		isLast = first+batchSize >= len(r.elements)
		mu.Unlock()
	}
}

// writeRecord remembers the last writes of a member. It keeps a deletion until later ones of about the same size displace it,
// so large deletions, which are rare, stay longest. It is safe for concurrent use.
type writeRecord struct {
	mu        sync.Mutex
	writes    ring[write]
	deletions [deletionClasses]ring[scopedWrite]
}

// add records a write that has deleted this many keys, at least one of them in scope. It does not retain scope.
func (r *writeRecord) add(w write, deleted int64, scope etcdrpc.KeyRange) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.writes.add(w, maxRecordedWrites); deleted == 0 {
		return
	}
	class := 0
	for ; deleted >= 10 && class < deletionClasses-1; deleted /= 10 {
		class++
	}
	if len(scope.Key) == 0 || len(scope.Key)+len(scope.End) > maxRecordedRangeBytes {
		scope = etcdrpc.AllKeys
	}
	r.deletions[class].add(scopedWrite{w, etcdrpc.KeyRange{Key: bytes.Clone(scope.Key), End: bytes.Clone(scope.End)}}, maxRecordedDeletions)
}

// find returns the recorded writes of these revisions.
func (r *writeRecord) find(revisions []int64) map[int64]scopedWrite {
	isWanted, found := map[int64]bool{}, map[int64]scopedWrite{}
	for _, revision := range revisions {
		isWanted[revision] = revision > 0 // An unused place has revision 0.
	}
	keep := func(w *write, scope etcdrpc.KeyRange) {
		if !isWanted[w.revision] {
			return
		}
		if rival, hasRival := found[w.revision]; !hasRival || rival.revokedLease || !w.revokedLease { // See describeRevocation.
			found[w.revision] = scopedWrite{*w, scope}
		}
	}
	r.writes.visit(&r.mu, func(w *write) { keep(w, etcdrpc.AllKeys) })
	for i := range r.deletions {
		r.deletions[i].visit(&r.mu, func(w *scopedWrite) { keep(&w.write, w.scope) })
	}
	return found
}
