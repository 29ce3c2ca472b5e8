package archiver

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"time"

	"github.com/quorate/quorate/internal/backup/archive"
	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/backup/job"
)

// maxUnusable limits the search for a usable segment. After the protection of a store has changed, there is none.
const maxUnusable = 16

// resume continues after the last segment that a restore would accept, so that a mere name cannot make the archiver skip revisions.
// Earlier segments are judged by their names; a drill reads them.
func (w *writer) resume(ctx context.Context, keys Keys) error {
	index, err := job.ListSegments(ctx, w.opened, w.directoryOf(w.Timeline.ID))
	if err != nil {
		return err
	}
	// A fork can be restored from its parent before it has a backup, if its archive has all of its writes.
	if len(index) == 0 && w.Timeline.RaisesRevision() {
		w.Log.Info("archiving a fork", "store", w.opened.URL(""), "timeline", w.Timeline.ID.String(), "resumesAfter", w.Timeline.FirstRevision)
		w.withLock(func() { w.buffer.resume(position{last: w.Timeline.FirstRevision}, time.Now().UnixMilli()) })
		return nil
	}
	reader := job.Reader{Store: w.opened, Trust: keys.Trust, Identities: keys.Identities}
	var end position
	for unusable := 0; len(index) > 0 && unusable < maxUnusable; unusable++ {
		end, w.previous, err = verifyEnd(ctx, reader, index)
		if bad, ok := errors.AsType[*archive.SegmentError](err); ok && job.ReasonOf(err) != backupformat.UnknownFormat {
			w.Log.Warn("a segment cannot be restored, so the archive needs a new base", "key", bad.Name.Key(), "error", err.Error())
			index = slices.DeleteFunc(index, func(n backupformat.SegmentName) bool { return n == bad.Name })
			continue
		}
		if err != nil {
			return err
		}
		if runs := index.Runs(); unusable == 0 { // A restore from an earlier base would stop at an unusable segment.
			end.completeAfter = runs[len(runs)-1][0].After
		}
		break
	}
	w.Log.Info("archiving", "store", w.opened.URL(""), "timeline", w.Timeline.ID.String(), "resumesAfter", end.last)
	w.withLock(func() { w.buffer.resume(end, max(0, w.previous.Time.UnixMilli())) })
	return nil
}

// verifyEnd reads the last segment, and the one with the records of its last revision.
func verifyEnd(ctx context.Context, reader job.Reader, index archive.Index) (end position, last backupformat.SegmentName, _ error) {
	last = slices.MaxFunc(index, func(a, b backupformat.SegmentName) int {
		return cmp.Or(cmp.Compare(a.Last, b.Last), a.Time.Compare(b.Time))
	})
	names := archive.Index{last}
	if i := slices.IndexFunc(index, func(n backupformat.SegmentName) bool { return n.After < n.Last && n.Last == last.Last }); i >= 0 && last.After == last.Last {
		names = append(names, index[i])
	}
	for i := range names {
		err := reader.Visit(ctx, names[i:i+1], func(s archive.Segment) error {
			for batch := range s.Batches() {
				end.checksum = cmp.Or(batch.LastChecksum(), end.checksum)
			}
			return nil
		})
		// With offline identities, the signature and the SHA-256 are all that can be verified.
		if isOffline := reader.Trust.Encrypted && reader.Identities.Empty(); err != nil && (!isOffline || job.ReasonOf(err) != backupformat.WrongKey) {
			return position{}, backupformat.SegmentName{}, err
		}
	}
	end.last = last.Last
	return end, last, nil
}
