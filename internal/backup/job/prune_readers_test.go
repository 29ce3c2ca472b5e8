package job

import (
	"context"
	"io"
	"sync"
	"testing"

	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/backup/store"
)

// pruningStore is the store of a reader in another Kubernetes. Retention deletes a backup just before its data is read.
type pruningStore struct {
	Store
	expired backupformat.Manifest
	prune   func()
}

func newPruningStore(t *testing.T, st Store, expired backupformat.Manifest) pruningStore {
	return pruningStore{st, expired, sync.OnceFunc(func() {
		for _, key := range []string{expired.Name.ManifestKey(), expired.DataKey()} {
			must(t, st.Delete(t.Context(), key))
		}
	})}
}

func (s pruningStore) Get(ctx context.Context, key string) (io.ReadCloser, store.Object, error) {
	if key == s.expired.DataKey() {
		s.prune()
	}
	return s.Store.Get(ctx, key)
}

// TestRetentionSparesReaders verifies the one deletion that the grace period cannot hold back: that of a backup which had expired
// before the reader chose it. The controllers' test of this name verifies the grace period.
func TestRetentionSparesReaders(t *testing.T) {
	for name, c := range map[string]struct {
		segments []int64
		// want is the reason of the failure, or empty if the moment is restored.
		want backupformat.Reason
	}{
		"a moment that retention keeps":        {segments: []int64{10, 20, 30, 40}},
		"a moment that retention has given up": {segments: []int64{20, 30, 40}, want: backupformat.NoBackup},
	} {
		t.Run(name, func(t *testing.T) {
			a := newArchived(t)
			kept, expired := a.saveBase(10, 10, 10), a.saveBase(20, 20, 20)
			a.putSegments(c.segments...)

			// A download names the base and the point that it has selected earlier.
			restore, download := a.at(atSecond(35)), a.selector
			download.Selection = backupformat.Selection{Name: expired.Name, Point: a.wantRevision(restore, 35).Point}

			st := newPruningStore(t, a.st, expired)
			for _, s := range []testSelection{restore, download} {
				fetched, _, err := fetchToTempFile(t, st, s, a.ids)
				if c.want != "" {
					assertReason(t, err, c.want)
				} else if err != nil || fetched.Manifest.Name != kept.Name || fetched.Point.Revision != 35 {
					t.Errorf("restored %+v: %v", fetched, err)
				}
			}
		})
	}
}
