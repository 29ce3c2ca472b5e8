package server

import (
	"os"
	"testing"
	"testing/synctest"
	"time"

	"go.uber.org/zap"

	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/member/volume"
)

// TestDailyComparisonInSpiteOfRestarts: a member that starts anew twice a day, as where a cluster hibernates at
// night, hashes its keys every day all the same. One hash that a stop has cut short is made up for.
func TestDailyComparisonInSpiteOfRestarts(t *testing.T) {
	const day = 24 * 60 * 60
	dir := volume.Layout(t.TempDir())
	synctest.Test(t, func(t *testing.T) {
		compared := 0
		for start := range 20 {
			c := &comparing{}
			c.recall(dir, 1, 2, zap.NewNop())
			for range 10 {
				_, told := c.look(nil, 0, nil)
				if told.Seconds > day+14*60*60 {
					t.Fatalf("start %d: nothing was compared for %d seconds", start, told.Seconds)
				}
				if told.Seconds >= day && c.begin(told.Round+1) {
					if start == 8 {
						break
					}
					compared++
					c.end(memberapi.KeysHash{Revision: int64(start)}, nil)
				}
				time.Sleep(time.Hour)
			}
			c.close()
			c.end(memberapi.KeysHash{}, errClosing)
			synctest.Wait()
			time.Sleep(2 * time.Hour)
		}
		if compared < 6 {
			t.Errorf("in ten days its keys were hashed %d times", compared)
		}
	})
}

// TestForgetsFormerDatabase: a member to which the leader has sent its database is no witness of what was before, neither
// by hashes that etcd still has in memory nor after a restart.
func TestForgetsFormerDatabase(t *testing.T) {
	t.Parallel()
	dir := volume.Layout(t.TempDir())
	replace := func() {
		t.Helper()
		must(t, os.MkdirAll(dir.SnapDir(), 0o700))
		must(t, os.WriteFile(dir.Database()+".new", nil, 0o600))
		must(t, os.Rename(dir.Database()+".new", dir.Database()))
	}
	start := func() *comparing {
		c := &comparing{}
		c.recall(dir, 1, 2, zap.NewNop())
		return c
	}
	replace()
	c := start()
	old := []memberapi.KeysHash{{Revision: 5, Hash: 1}}
	wants := func(c *comparing, database any, revision int64, compactions []memberapi.KeysHash, want int) {
		t.Helper()
		if hashes, _ := c.look(database, revision, compactions); len(hashes) != want {
			t.Errorf("of database %v it tells %+v, want %d", database, hashes, want)
		}
	}
	wants(c, "first", 9, old, 1)
	c.begin(1)
	c.end(memberapi.KeysHash{Revision: 9}, nil)
	wants(c, "first", 9, old, 2)
	c.close()
	c = start()
	wants(c, "first, opened again", 9, nil, 2)
	replace()
	wants(c, "the leader's", 20, old, 0)
	wants(c, "the leader's", 30, append(old, memberapi.KeysHash{Revision: 25}), 1)
	c.close()
	replace()
	c = start()
	wants(c, "another one", 40, nil, 0)
	c.close()
}
