package job

import (
	"context"
	"io"
	"slices"
	"sync"
	"time"

	"github.com/quorate/quorate/internal/backup/archive"
	"github.com/quorate/quorate/internal/backup/backupformat"
)

// maxExpiryDuration leaves a backlog to the next check of the store, so that this one reports its result in time.
const maxExpiryDuration = 20 * time.Minute

// expireSegments deletes segments in the given order, and returns their number. It keeps those of an unknown format, and counts them too.
func expireSegments(ctx context.Context, st Store, expired archive.Index) (deleted, unknownFormat int, _ error) {
	start := time.Now()
	for names := range slices.Chunk(expired, parallelRequests) {
		var running sync.WaitGroup
		failures := make([]error, len(names))
		for i, name := range names {
			running.Go(func() { failures[i] = deleteSegment(ctx, st, name) })
		}
		running.Wait()
		for _, err := range failures {
			switch {
			case err == nil:
				deleted++
			case ReasonOf(err) == backupformat.UnknownFormat:
				unknownFormat++
			default:
				return deleted, unknownFormat, err
			}
		}
		if time.Since(start) > maxExpiryDuration {
			break
		}
	}
	return deleted, unknownFormat, nil
}

// deleteSegment deletes a segment unless its format is unknown. Only the release that wrote it can tell whether it is still needed.
func deleteSegment(ctx context.Context, st Store, name backupformat.SegmentName) error {
	src, _, err := st.Get(ctx, name.Key())
	if ReasonOf(err) == backupformat.NotFound {
		return nil
	}
	if err != nil {
		return err
	}
	defer src.Close()
	// A small segment is read to its end, so that the connection can be reused.
	prefix, err := io.ReadAll(io.LimitReader(src, 64<<10))
	if err != nil {
		return err
	}
	if err := archive.CheckFormat(prefix); err != nil {
		return err
	}
	return st.Delete(ctx, name.Key())
}
