package job

import (
	"cmp"
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/quorate/quorate/internal/backup/stream"
	"github.com/quorate/quorate/internal/lib/etcdclient"
)

// TestPacerYields saves 64 MiB on a fake clock. The maximum rate stands for the speed of the machine, and the store delays the start
// until the load is known.
func TestPacerYields(t *testing.T) {
	const ms, maxBytesPerSecond = time.Millisecond, 128 << 20
	content := newSnapshot(1, 64<<20) // It is stored in about half of that.
	for name, c := range map[string]struct {
		writesPerSecond        float64
		requestsInFlight       float64
		loadEnds, timeout      time.Duration
		wantSave, wantReadBack time.Duration
	}{
		"quiet":           {writesPerSecond: 20, requestsInFlight: 0.3, wantSave: 500 * ms, wantReadBack: 250 * ms},
		"many writes":     {writesPerSecond: 50, wantSave: 4000 * ms, wantReadBack: 1000 * ms},
		"slow requests":   {requestsInFlight: 0.7, wantSave: 4000 * ms, wantReadBack: 1000 * ms},
		"the load ends":   {writesPerSecond: 50, loadEnds: 2500 * ms, wantSave: 2250 * ms, wantReadBack: 250 * ms},
		"a short timeout": {writesPerSecond: 50, timeout: 5000 * ms, wantSave: 720 * ms, wantReadBack: 250 * ms},
	} {
		synctest.Test(t, func(t *testing.T) {
			source, start := newThreeMemberCluster(), time.Now()
			source.content, source.activity = content, func() etcdclient.Activity {
				loaded := min(time.Since(start), cmp.Or(c.loadEnds, time.Hour))
				return etcdclient.Activity{Index: uint64(c.writesPerSecond * loaded.Seconds()), RequestTime: time.Duration(c.requestsInFlight * float64(loaded))}
			}
			st := &faultyStore{Store: newStore(t), beforeWrite: func(string, string) error {
				<-time.After(time.Until(start.Add(time.Second)))
				return nil
			}}
			ctx, cancel := context.WithTimeout(t.Context(), cmp.Or(c.timeout, time.Hour))
			defer cancel()
			o := newSaveOptions("b1")
			o.RateLimit = stream.NewRateLimit(maxBytesPerSecond)
			saved, err := Save(ctx, source, st, o)
			save, readBack := saved.Manifest.SaveDuration()-time.Second, saved.Manifest.ReadBackDuration()
			if err != nil || (save-c.wantSave).Abs() > 60*ms || (readBack-c.wantReadBack).Abs() > 60*ms {
				t.Errorf("%s: saved in %v and read back in %v, want %v and %v: %v", name, save, readBack, c.wantSave, c.wantReadBack, err)
			}
		})
	}
}
