package job

import (
	"context"
	"io"
	"slices"

	"github.com/quorate/quorate/internal/backup/archive"
	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/backup/store"
	"github.com/quorate/quorate/internal/lib/advice"
)

// reserveFunc waits until there is memory for more bytes.
type reserveFunc func(bytes int64) error

func (r Reader) read(ctx context.Context, name backupformat.SegmentName, reserve reserveFunc) (archive.Segment, error) {
	stored, err := r.readStoredWithin(ctx, name, reserve)
	if err == nil {
		err = reserve(stored.ContentBytes)
	}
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
func (r Reader) readStored(ctx context.Context, name backupformat.SegmentName) (archive.Stored, error) {
	return r.readStoredWithin(ctx, name, func(int64) error { return nil })
}

func (r Reader) readStoredWithin(ctx context.Context, name backupformat.SegmentName, reserve reserveFunc) (archive.Stored, error) {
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
	if object.Size < 0 || object.Size > archive.MaxStoredBytes {
		return refuse(backupformat.Damaged.Errorf("it is larger than a segment can be"))
	}
	if err := reserve(object.Size); err != nil {
		return archive.Stored{}, err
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
	default:
		return stored, nil
	}
}
