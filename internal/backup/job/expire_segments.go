package job

import (
	"cmp"
	"context"
	"slices"
	"sync"
	"time"

	"github.com/quorate/quorate/internal/backup/archive"
	"github.com/quorate/quorate/internal/backup/backupformat"
)

// maxExpiryDuration leaves a backlog to the next check of the store, so that this one reports its result in time.
const maxExpiryDuration = 20 * time.Minute

// ExpireSegments deletes the segments that retention selects, oldest first, and returns their number. backups is the
// listing of the cluster's directory.
func ExpireSegments(ctx context.Context, st Store, retention archive.Retention, backups backupformat.Listing) (deleted int, _ error) {
	start := time.Now()
	index, err := ListSegments(ctx, st, backupformat.ArchiveRoot+retention.Series.Dir())
	if err != nil {
		return 0, err
	}
	for names := range slices.Chunk(retention.SelectExpired(index, backups, start), parallelRequests) {
		var running sync.WaitGroup
		failures := make([]error, len(names))
		for i, name := range names {
			running.Go(func() { failures[i] = st.Delete(ctx, name.Key()) })
		}
		running.Wait()
		if err := cmp.Or(failures...); err != nil {
			return deleted, err
		}
		if deleted += len(names); time.Since(start) > maxExpiryDuration {
			break
		}
	}
	return deleted, nil
}
