package dbscan

import (
	"os"
	"testing"
	"testing/synctest"
	"time"

	"go.uber.org/zap"

	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/member/volume"
)

// TestDailyComparisonInSpiteOfRestarts verifies that a member that restarts twice a day, as in a cluster that
// hibernates at night, still hashes its keys daily. It also repeats a hash that a stop interrupted.
func TestDailyComparisonInSpiteOfRestarts(t *testing.T) {
	const day = 24 * 60 * 60
	dir := volume.Layout(t.TempDir())
	synctest.Test(t, func(t *testing.T) {
		comparisons := 0
		for start := range 20 {
			c := &hashHistory{}
			c.load(dir, 1, 2, zap.NewNop())
			for range 10 {
				_, status := c.report(nil, 0, nil)
				if status.Seconds > day+14*60*60 {
					t.Fatalf("start %d: nothing was compared for %d seconds", start, status.Seconds)
				}
				if status.Seconds >= day && c.tryStartRound(status.Round+1) {
					if start == 8 {
						break
					}
					comparisons++
					c.finishRound(memberapi.KeysHash{Revision: int64(start)}, nil)
				}
				time.Sleep(time.Hour)
			}
			c.close()
			c.finishRound(memberapi.KeysHash{}, errClosing)
			synctest.Wait()
			time.Sleep(2 * time.Hour)
		}
		if comparisons < 6 {
			t.Errorf("in ten days its keys were hashed %d times", comparisons)
		}
	})
}

// TestForgetsFormerDatabase verifies that a member drops its hashes when it receives the leader's database. They come
// back neither from etcd's memory nor after a restart.
func TestForgetsFormerDatabase(t *testing.T) {
	t.Parallel()
	synctest.Test(t, testForgetsFormerDatabase) // The fake clock stands still during a write, so a slow disk cannot exceed saveGrace.
}

func testForgetsFormerDatabase(t *testing.T) {
	dir := volume.Layout(t.TempDir())
	replaceDatabase := func() {
		t.Helper()
		must(t, os.MkdirAll(dir.SnapDir(), 0o700))
		must(t, os.WriteFile(dir.Database()+".new", nil, 0o600))
		must(t, os.Rename(dir.Database()+".new", dir.Database()))
	}
	start := func() *hashHistory {
		c := &hashHistory{}
		c.load(dir, 1, 2, zap.NewNop())
		return c
	}
	replaceDatabase()
	c := start()
	old := []memberapi.KeysHash{{Revision: 5, Hash: 1}}
	requireHashCount := func(c *hashHistory, database any, revision int64, compactions []memberapi.KeysHash, want int) {
		t.Helper()
		if hashes, _ := c.report(database, revision, compactions); len(hashes) != want {
			t.Errorf("database %v: got hashes %+v, want %d", database, hashes, want)
		}
	}
	requireHashCount(c, "first", 9, old, 1)
	c.tryStartRound(1)
	c.finishRound(memberapi.KeysHash{Revision: 9}, nil)
	requireHashCount(c, "first", 9, old, 2)
	c.close()
	c = start()
	requireHashCount(c, "first, opened again", 9, nil, 2)
	replaceDatabase()
	requireHashCount(c, "the leader's", 20, old, 0)
	requireHashCount(c, "the leader's", 30, append(old, memberapi.KeysHash{Revision: 25}), 1)
	c.close()
	replaceDatabase()
	c = start()
	requireHashCount(c, "another one", 40, nil, 0)
	c.close()
}
