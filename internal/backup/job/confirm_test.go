package job

import (
	"context"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/lib/etcdclient"
)

// TestConfirm: what is read is what two members have; who reads from one alone says so.
func TestConfirm(t *testing.T) {
	const one, two, three = "http://demo-1:2379", "http://demo-2:2379", "http://demo-3:2379"
	other, another, silent := etcdclient.HashKV{Revision: 92, CompactRevision: 3, Hash: 8}, etcdclient.HashKV{Revision: 92, CompactRevision: 3, Hash: 9}, etcdclient.HashKV{}
	for name, c := range map[string]struct {
		hashes   map[string]etcdclient.HashKV
		change   func(*cluster)
		survivor bool
		read, by string
		reason   backupformat.Reason
	}{
		"all agree":                        {read: "demo-2", by: "demo-1"},
		"the first is wrong":               {hashes: map[string]etcdclient.HashKV{two: other}, read: "demo-1", by: "demo-3"},
		"the second is wrong":              {hashes: map[string]etcdclient.HashKV{one: other}, read: "demo-2", by: "demo-3"},
		"one does not answer":              {hashes: map[string]etcdclient.HashKV{one: silent}, read: "demo-2", by: "demo-3"},
		"only one answers":                 {hashes: map[string]etcdclient.HashKV{one: silent, three: silent}, read: "demo-2"},
		"the one to be read does not":      {hashes: map[string]etcdclient.HashKV{two: silent}, read: "demo-1", by: "demo-3"},
		"nobody answers":                   {hashes: map[string]etcdclient.HashKV{one: silent, two: silent, three: silent}, reason: backupformat.SnapshotFailed},
		"nobody agrees":                    {hashes: map[string]etcdclient.HashKV{one: other, three: another}, reason: backupformat.KeysDiffer},
		"two that differ":                  {hashes: map[string]etcdclient.HashKV{one: other, three: silent}, reason: backupformat.KeysDiffer},
		"two that differ, whichever it is": {hashes: map[string]etcdclient.HashKV{one: other, three: silent}, survivor: true, read: "demo-2"},
		"compacted in between":             {hashes: map[string]etcdclient.HashKV{one: {Revision: 92, CompactRevision: 50, Hash: 8}}, read: "demo-2", by: "demo-3"},
		"a cluster of one":                 {change: func(c *cluster) { c.statuses, c.list.Members = c.statuses[:1], c.list.Members[:1] }, read: "demo-1"},
		"another release line": {change: func(c *cluster) {
			c.statuses[0].Version, c.statuses[2].Version = "3.6.16", "3.6.16"
		}, read: "demo-2"},
	} {
		t.Run(name, func(t *testing.T) {
			source := threeMembers()
			source.hashes = c.hashes
			if c.change != nil {
				c.change(source)
			}
			options := saving("b1")
			options.Survivor = c.survivor
			options.Attempts = 1
			saved, err := Save(t.Context(), source, newStore(t), options)
			if c.reason != "" {
				wantReason(t, err, c.reason)
				return
			}
			must(t, err)
			if m := saved.Manifest; m.Member.Name != c.read || m.ConfirmedBy != c.by {
				t.Errorf("%s is read, confirmed by %q; want %s and %q", m.Member.Name, m.ConfirmedBy, c.read, c.by)
			}
			if got := strings.Join(source.read, " "); got != "http://"+c.read+":2379" {
				t.Errorf("the snapshot is from %s", got)
			}
		})
	}
}

// compacting is a cluster in which only demo-2 ends its hash before a compaction, for so many rounds.
type compacting struct {
	*cluster
	rounds atomic.Int32
}

func (c *compacting) Statuses(ctx context.Context) ([]etcdclient.MemberStatus, error) {
	c.rounds.Add(-1)
	return c.cluster.Statuses(ctx)
}

func (c *compacting) HashKV(ctx context.Context, endpoint string, revision int64) (etcdclient.HashKV, error) {
	if c.rounds.Load() >= 0 && !strings.Contains(endpoint, "demo-2") {
		return etcdclient.HashKV{}, etcdclient.ErrCompacted
	}
	return c.cluster.HashKV(ctx, endpoint, revision)
}

// TestConfirmAfterCompaction: a compaction does not let a corrupt member pass. Compactions without end stop no backup: it says
// that nobody confirmed it.
func TestConfirmAfterCompaction(t *testing.T) {
	for rounds, want := range map[int32][2]string{1: {"demo-1", "demo-3"}, 100: {"demo-2", ""}} {
		source := &compacting{cluster: threeMembers()}
		source.hashes = map[string]etcdclient.HashKV{"http://demo-2:2379": {Revision: 92, CompactRevision: 3, Hash: 8}}
		source.rounds.Store(rounds)
		saved, err := Save(t.Context(), source, newStore(t), saving("b1"))
		if got := [2]string{saved.Manifest.Member.Name, saved.Manifest.ConfirmedBy}; err != nil || got != want {
			t.Errorf("%d compactions: read and confirmed by %q, %v; want %q", rounds, got, err, want)
		}
	}
}
