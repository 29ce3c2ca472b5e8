package job

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/backup/stream"
)

// The manifest tells the time to save from the time to read back, and neither
// holds what the store takes for the manifest. The clock is the test's: what only
// computes takes no time.
func TestSavePhases(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		slow := &damaging{
			Store: newStore(t),
			before: func(call, key string) error {
				if key == backupformat.ManifestName("b1") {
					<-time.After(7 * time.Second)
				} else if call == "put" {
					<-time.After(3 * time.Second)
				}
				return nil
			},
			damage: func(_ string, b []byte) []byte {
				<-time.After(2 * time.Second)
				return b
			},
		}
		saved := save(t, threeMembers(), slow, saving("b1"))
		if m := saved.Manifest; m.Saved() != 3*time.Second || m.ReadBack() != 2*time.Second || m.Duration() != 5*time.Second {
			t.Errorf("saved in %v, read back in %v, of %v", m.Saved(), m.ReadBack(), m.Duration())
		}
		o := saving("b2")
		o.Verification = backupformat.VerificationNone
		saved, err := Save(t.Context(), threeMembers(), slow, o)
		if err != nil || saved.Manifest.ReadBackMillis != 0 || saved.Manifest.Saved() != 3*time.Second {
			t.Errorf("without reading back: %+v, %v", saved.Manifest, err)
		}
	})
}

// The bound is kept while the member is read, and again while what was stored is.
func TestSavePace(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		source := threeMembers()
		source.content = taken(1, 4<<20)
		o := saving("b1")
		o.Stream.Compression, o.Pace = backupformat.CompressionNone, stream.NewPace(1<<20)
		saved := save(t, source, newStore(t), o)
		// The first quarter of a MiB waits for nobody.
		for what, took := range map[string]time.Duration{"saving": saved.Manifest.Saved(), "reading back": saved.Manifest.ReadBack()} {
			if took < 3700*time.Millisecond || took > 4300*time.Millisecond {
				t.Errorf("4 MiB at 1 MiB/s: %s took %v", what, took)
			}
		}
	})
}
