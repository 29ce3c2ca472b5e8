package job

import (
	"context"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/lib/etcdclient"
)

// TestConfirm verifies that the snapshot comes from a member whose hash a second member confirms, and that ConfirmedBy
// is empty otherwise.
func TestConfirm(t *testing.T) {
	const url1, url2, url3 = "http://demo-1:2379", "http://demo-2:2379", "http://demo-3:2379"
	hashB, hashC := etcdclient.HashKV{Revision: 92, CompactRevision: 3, Hash: 8}, etcdclient.HashKV{Revision: 92, CompactRevision: 3, Hash: 9}
	noReply := etcdclient.HashKV{}
	for name, c := range map[string]struct {
		hashes              map[string]etcdclient.HashKV
		change              func(*fakeCluster)
		allowNoQuorum       bool
		source, confirmedBy string
		reason              backupformat.Reason
	}{
		"all agree":            {source: "demo-2", confirmedBy: "demo-1"},
		"the first is wrong":   {hashes: map[string]etcdclient.HashKV{url2: hashB}, source: "demo-1", confirmedBy: "demo-3"},
		"the second is wrong":  {hashes: map[string]etcdclient.HashKV{url1: hashB}, source: "demo-2", confirmedBy: "demo-3"},
		"one does not answer":  {hashes: map[string]etcdclient.HashKV{url1: noReply}, source: "demo-2", confirmedBy: "demo-3"},
		"only one answers":     {hashes: map[string]etcdclient.HashKV{url1: noReply, url3: noReply}, source: "demo-2"},
		"the first is down":    {hashes: map[string]etcdclient.HashKV{url2: noReply}, source: "demo-1", confirmedBy: "demo-3"},
		"nobody answers":       {hashes: map[string]etcdclient.HashKV{url1: noReply, url2: noReply, url3: noReply}, reason: backupformat.SnapshotFailed},
		"nobody agrees":        {hashes: map[string]etcdclient.HashKV{url1: hashB, url3: hashC}, reason: backupformat.KeysDiffer},
		"two that differ":      {hashes: map[string]etcdclient.HashKV{url1: hashB, url3: noReply}, reason: backupformat.KeysDiffer},
		"mismatch allowed":     {hashes: map[string]etcdclient.HashKV{url1: hashB, url3: noReply}, allowNoQuorum: true, source: "demo-2"},
		"compacted in between": {hashes: map[string]etcdclient.HashKV{url1: {Revision: 92, CompactRevision: 50, Hash: 8}}, source: "demo-2", confirmedBy: "demo-3"},
		"a cluster of one":     {change: func(c *fakeCluster) { c.statuses, c.list.Members = c.statuses[:1], c.list.Members[:1] }, source: "demo-1"},
		"another release line": {change: func(c *fakeCluster) {
			c.statuses[0].Version, c.statuses[2].Version = "3.6.16", "3.6.16"
		}, source: "demo-2"},
	} {
		t.Run(name, func(t *testing.T) {
			source := newThreeMemberCluster()
			source.hashes = c.hashes
			if c.change != nil {
				c.change(source)
			}
			options := newSaveOptions("b1")
			options.AllowNoQuorum = c.allowNoQuorum
			options.Attempts = 1
			var differing etcd.MemberName
			options.OnDifference = func(name etcd.MemberName) { differing = name }
			saved, err := Save(t.Context(), source, newStore(t), options)
			if c.reason != "" {
				assertReason(t, err, c.reason)
				return
			}
			must(t, err)
			if m := saved.Manifest; m.Member.Name != c.source || m.ConfirmedBy != c.confirmedBy {
				t.Errorf("%s is read, confirmed by %q; want %s and %q", m.Member.Name, m.ConfirmedBy, c.source, c.confirmedBy)
			}
			if want := map[string]etcd.MemberName{"the first is wrong": "demo-2", "the second is wrong": "demo-1"}[name]; differing != want {
				t.Errorf("%q is reported as differing, want %q", differing, want)
			}
			if got := strings.Join(source.snapshotEndpoints, " "); got != "http://"+c.source+":2379" {
				t.Errorf("the snapshot is from %s", got)
			}
		})
	}
}

// compactingCluster simulates a compaction after demo-2 has returned its hash, for the given number of rounds.
type compactingCluster struct {
	*fakeCluster
	rounds atomic.Int32
}

func (c *compactingCluster) Statuses(ctx context.Context) ([]etcdclient.MemberStatus, error) {
	c.rounds.Add(-1)
	return c.fakeCluster.Statuses(ctx)
}

func (c *compactingCluster) HashKV(ctx context.Context, endpoint string, revision int64) (etcdclient.HashKV, error) {
	if c.rounds.Load() >= 0 && !strings.Contains(endpoint, "demo-2") {
		return etcdclient.HashKV{}, etcdclient.ErrCompacted
	}
	return c.fakeCluster.HashKV(ctx, endpoint, revision)
}

// TestConfirmAfterCompaction verifies that a compaction does not hide a corrupt member. If compactions interrupt every
// comparison, the backup succeeds but is recorded as unconfirmed.
func TestConfirmAfterCompaction(t *testing.T) {
	for rounds, want := range map[int32][2]string{1: {"demo-1", "demo-3"}, 100: {"demo-2", ""}} {
		source := &compactingCluster{fakeCluster: newThreeMemberCluster()}
		source.hashes = map[string]etcdclient.HashKV{"http://demo-2:2379": {Revision: 92, CompactRevision: 3, Hash: 8}}
		source.rounds.Store(rounds)
		saved, err := Save(t.Context(), source, newStore(t), newSaveOptions("b1"))
		if got := [2]string{saved.Manifest.Member.Name, saved.Manifest.ConfirmedBy}; err != nil || got != want {
			t.Errorf("%d compactions: read and confirmed by %q, %v; want %q", rounds, got, err, want)
		}
	}
}
