package job

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/backup/stream"
)

// TestSavePhases verifies that the manifest records the upload time and the read-back time separately, and that
// neither includes writing the manifest. The test uses a fake clock, so computation takes no time.
func TestSavePhases(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		slowStore := &faultyStore{
			Store: newStore(t),
			beforeWrite: func(call, key string) error {
				if key == backupformat.Name("b1").ManifestKey() {
					<-time.After(7 * time.Second)
				} else if call == "put" {
					<-time.After(3 * time.Second)
				}
				return nil
			},
			corrupt: func(_ string, b []byte) []byte {
				<-time.After(2 * time.Second)
				return b
			},
		}
		saved := mustSave(t, newThreeMemberCluster(), slowStore, newSaveOptions("b1"))
		if m := saved.Manifest; m.SaveDuration() != 3*time.Second || m.ReadBackDuration() != 2*time.Second || m.Duration() != 5*time.Second {
			t.Errorf("saved in %v, read back in %v, of %v", m.SaveDuration(), m.ReadBackDuration(), m.Duration())
		}
	})
}

// TestSaveRateLimit verifies that the rate limit applies both to reading from the member and to reading back from the
// store.
func TestSaveRateLimit(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		source := newThreeMemberCluster()
		source.content = newSnapshot(1, 4<<20)
		o := newSaveOptions("b1")
		o.Stream.Compression, o.RateLimit = backupformat.CompressionNone, stream.NewRateLimit(1<<20)
		saved := mustSave(t, source, newStore(t), o)
		// The first 256 KiB are the limiter's burst and are not delayed.
		for phase, elapsed := range map[string]time.Duration{"saving": saved.Manifest.SaveDuration(), "reading back": saved.Manifest.ReadBackDuration()} {
			if elapsed < 3700*time.Millisecond || elapsed > 4300*time.Millisecond {
				t.Errorf("4 MiB at 1 MiB/s: %s took %v", phase, elapsed)
			}
		}
	})
}
