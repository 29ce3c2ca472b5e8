package job

import (
	"context"
	"errors"
	"io"
	"slices"
	"sync"

	"github.com/quorate/quorate/internal/backup/archive"
	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/backup/store"
	"github.com/quorate/quorate/internal/lib/advice"
)

const (
	// maxSegments bounds the memory of a listing to about 1 GiB. At the default interval, it is more than half a year.
	maxSegments = 4_000_000
	// parallelRequests hides the latency of a store. Segments above maxPrefetchBytes are read one at a time, to bound memory.
	parallelRequests = 16
	maxPrefetchBytes = 2 << 20
)

// ListSegments returns the segments whose keys begin with prefix, such as a backupformat.ArchiveDir.
func ListSegments(ctx context.Context, st Store, prefix string) (index archive.Index, _ error) {
	var previous backupformat.SegmentName
	err := st.List(ctx, prefix, func(o store.Object) bool {
		if n, ok := backupformat.ParseSegmentKey(o.Key); ok {
			if n.Namespace == previous.Namespace && n.Cluster == previous.Cluster && n.ScheduleUID == previous.ScheduleUID {
				n.Namespace, n.Cluster, n.ScheduleUID = previous.Namespace, previous.Cluster, previous.ScheduleUID // Frees the memory of o.Key.
			}
			index, previous = append(index, n), n
		}
		return len(index) <= maxSegments
	})
	if len(index) > maxSegments {
		return nil, backupformat.TooLarge.Errorf("%s has more than %d segments, which is the limit for one cluster", st.URL(prefix), maxSegments)
	}
	slices.SortFunc(index, backupformat.SegmentName.Compare)
	return index, err
}

// Visit reads the segments in parallel, and visits them in the given order until the first error. It reports one that is
// missing, damaged, not trusted or cannot be decrypted with an *archive.SegmentError.
func (r Reader) Visit(ctx context.Context, names []backupformat.SegmentName, visit func(archive.Segment) error) error {
	var running sync.WaitGroup
	defer running.Wait()
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	var prefetched []func() (archive.Segment, error)
	for i, name := range names {
		for _, next := range names[i+len(prefetched) : min(len(names), i+parallelRequests)] {
			read := sync.OnceValues(func() (archive.Segment, error) { return r.read(ctx, next, maxPrefetchBytes) })
			running.Go(func() { _, _ = read() })
			prefetched = append(prefetched, read)
		}
		segment, err := prefetched[0]()
		if prefetched = slices.Delete(prefetched, 0, 1); errors.Is(err, errSegmentTooLarge) {
			segment, err = r.read(ctx, name, archive.MaxStoredBytes)
		}
		if err == nil {
			err = visit(segment)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

var errSegmentTooLarge = backupformat.Damaged.Errorf("it is larger than a segment can be")

func (r Reader) read(ctx context.Context, name backupformat.SegmentName, maxBytes int64) (archive.Segment, error) {
	stored, err := r.readStored(ctx, name, maxBytes)
	if err != nil {
		return archive.Segment{}, err
	}
	segment, err := stored.Decode(r.Identities)
	if err != nil {
		return archive.Segment{}, &archive.SegmentError{Name: name, Err: err}
	}
	return segment, nil
}

// readStored verifies a segment without decrypting it.
func (r Reader) readStored(ctx context.Context, name backupformat.SegmentName, maxBytes int64) (archive.Stored, error) {
	refuse := func(err error) (archive.Stored, error) {
		return archive.Stored{}, &archive.SegmentError{Name: name, Err: err}
	}
	src, object, err := r.Store.Get(ctx, name.Key())
	switch reason := store.ReasonOf(err); {
	case reason == backupformat.NotFound:
		return refuse(backupformat.NotArchived.Errorf("it has been deleted"))
	case reason == backupformat.ColdStorage:
		return refuse(err)
	case err != nil:
		return archive.Stored{}, err
	}
	defer src.Close()
	if object.Size < 0 || object.Size > maxBytes {
		return refuse(errSegmentTooLarge)
	}
	content := make([]byte, object.Size)
	if _, err := io.ReadFull(src, content); err != nil {
		return archive.Stored{}, err
	}
	switch stored, err := archive.Parse(name, content); {
	case err != nil:
		return refuse(err)
	case len(r.Trust.SignedBy) > 0 && !slices.ContainsFunc(r.Trust.SignedBy, stored.SignedBy):
		return refuse(backupformat.Advise(backupformat.NotTrusted.Errorf("it %s", unsignedCause), advice.TrustRotatedKey, advice.UseKeylessStore))
	case r.Trust.Encrypted && !stored.Encrypted:
		return refuse(backupformat.Advise(backupformat.NotTrusted.Errorf("it is not encrypted, and its EtcdBackupStore requires that"), advice.UseKeylessStore))
	case stored.ContentBytes > maxBytes:
		return refuse(errSegmentTooLarge)
	default:
		return stored, nil
	}
}
