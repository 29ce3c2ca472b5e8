package archiver

import (
	"cmp"
	"slices"
	"time"

	"github.com/quorate/quorate/internal/backup/archive"
	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/lib/records"
	"github.com/quorate/quorate/internal/member/memberapi"
)

const (
	// segmentBytes is the size at which a segment is due. Memory holds four such: the next one, and the current one in its plain
	// form, in its encoded form, and in the store's client.
	segmentBytes = 8 << 20
	// idleInterval is the time between the segments of an idle cluster.
	idleInterval = time.Minute
)

// position is the end of the records that were read.
type position struct {
	// last is 0 if the archive begins at the current revision.
	last int64
	// checksum and auth are the fields of the next memberapi.RecordsRequest.
	checksum, auth string
	// completeAfter is 0 if only a base at the current revision will do.
	completeAfter int64
}

// buffer holds the next segment.
type buffer struct {
	position
	// isResumed is false until the end of the store's segments is known.
	isResumed bool
	// hasGap means that no records follow last. The buffer begins anew once its content is cut.
	hasGap bool

	// previous is the end of the previous segment, which was cut at cutAt.
	previous records.Mark
	cutAt    time.Time

	marks         markList
	batches       [][]byte
	size          int
	puts, deletes int64
}

// resume continues after the store's segments, which end at unixMilli.
func (b *buffer) resume(end position, unixMilli int64) {
	b.position, b.previous, b.isResumed = end, records.Mark{Revision: end.last, UnixMilli: unixMilli}, true
	b.marks.dropBefore(b.previous)
}

// nextRequest asks only for a mark while there is no room for records. etcd keeps them until it compacts.
func (b *buffer) nextRequest() memberapi.RecordsRequest {
	if !b.isResumed || b.hasGap {
		return memberapi.RecordsRequest{MarkOnly: true}
	}
	return memberapi.RecordsRequest{After: b.last, Checksum: b.checksum, Auth: b.auth, MarkOnly: b.size >= segmentBytes}
}

// add takes the answer to nextRequest, after its mark was added.
func (b *buffer) add(batch records.Batch, now time.Time) {
	if b.last == 0 {
		b.previous.Revision = batch.After
		if b.marks.dropBefore(b.previous); len(b.marks.list) == 0 { // Even without a usable mark, the name of the segment needs a time.
			b.marks.latest = max(b.marks.latest, now.UnixMilli())
			b.previous.UnixMilli = b.marks.latest
		}
	}
	b.last, b.checksum, b.completeAfter = batch.Last, cmp.Or(batch.LastChecksum(), b.checksum), cmp.Or(b.completeAfter, batch.Mark.Revision)
	if batch.HasAuth() {
		b.auth = records.AuthChecksum(batch.Auth[0])
	} else if batch.Last == batch.After {
		return
	}
	for r := range batch.All() {
		if r.IsTombstone() {
			b.deletes++
		} else {
			b.puts++
		}
	}
	batch.Mark.UnixMilli = b.marks.latest // A merge compares this time with those of the segment's marks.
	encoded := batch.AppendTo(nil)
	b.batches, b.size = append(b.batches, encoded), b.size+len(encoded)
}

// isDue counts from the previous segment, so the first write after an idle time is stored at once.
func (b *buffer) isDue(interval time.Duration, now time.Time) bool {
	if b.size == 0 {
		interval = max(interval, idleInterval)
	}
	return b.hasGap || b.size >= segmentBytes || now.Sub(b.cutAt) >= interval
}

// cutSegment is a segment, and the values of completeAfter and auth once it is stored.
type cutSegment struct {
	archive.Segment
	completeAfter int64
	auth          string
}

// cut empties the buffer. The name of the result lacks cluster and schedule. ok is false if there is nothing to store.
func (b *buffer) cut(now time.Time) (s cutSegment, ok bool) {
	// Before the first answer with users and roles, marks alone would claim that these are unchanged.
	if ok = b.size > 0 || b.auth != "" && b.marks.countUpTo(b.last) > 0; ok {
		s.Marks, s.Content, s.completeAfter, s.auth = b.marks.take(b.last), slices.Concat(b.batches...), b.completeAfter, b.auth
		if len(s.Marks) > 0 {
			b.previous.UnixMilli = s.Marks[len(s.Marks)-1].UnixMilli
		}
		s.Name = backupformat.SegmentName{
			After: b.previous.Revision, Last: b.last, Time: time.UnixMilli(b.previous.UnixMilli).UTC(), Puts: b.puts, Deletes: b.deletes,
		}
		b.previous.Revision, b.cutAt = b.last, now
		b.batches, b.size, b.puts, b.deletes = nil, 0, 0, 0
	}
	if b.hasGap {
		b.position, b.hasGap = position{}, false
	}
	return s, ok
}
