package member

import (
	"context"
	"errors"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"testing"
	"time"

	"go.etcd.io/bbolt"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	clientv3 "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"
	"go.uber.org/zap/zapcore"
	"go.uber.org/zap/zaptest/observer"

	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/lib/timeline"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/member/restore"
	"github.com/quorate/quorate/internal/member/volume"
	"github.com/quorate/quorate/test/promise"
)

// editRecord changes volume.json of a stopped member.
func (p *pod) editRecord(edit func(*volume.Record)) {
	p.t.Helper()
	record, err := volume.ReadRecord(p.layout())
	must(p.t, err)
	edit(record)
	must(p.t, record.Write(p.layout()))
}

// restartHalted halts a member even if it has a quorum.
func (p *pod) restartHalted(grant string) {
	p.t.Helper()
	must(p.t, p.stop())
	p.editRecord(func(r *volume.Record) { r.Halted = grant })
	p.start()
}

// hashData returns the checksums of the files in a data directory.
func hashData(t *testing.T, dir string) map[string]string {
	t.Helper()
	sums := map[string]string{}
	must(t, fs.WalkDir(os.DirFS(dir), ".", func(path string, entry fs.DirEntry, err error) error {
		if err == nil && !entry.IsDir() && filepath.Ext(path) != ".tmp" {
			sums[path], _, err = volume.HashFile(filepath.Join(dir, path))
		}
		return err
	}))
	return sums
}

// awaitNoLeftovers waits until the volume has only one data directory.
func (p *pod) awaitNoLeftovers() {
	p.t.Helper()
	waitFor(p.t, "the deletion of the old data", func() bool {
		old, _ := filepath.Glob(p.layout().EtcdDir() + ".*")
		_, err := os.Stat(p.layout().TempDir())
		return len(old) == 0 && err != nil
	})
}

// requireOldRevisionRejected checks that a client that last saw this revision, and took the lock with it, can neither
// resume its watch nor overwrite a new owner of the lock.
func requireOldRevisionRejected(t *testing.T, p *pod, seen int64) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	c := p.etcd()
	for range 10 { // more than the lost writes
		putKey(t, c, "lock", "carol")
		swap, err := c.Txn(ctx).If(clientv3.Compare(clientv3.ModRevision("lock"), "=", seen)).Then(clientv3.OpPut("lock", "bob")).Commit()
		must(t, err)
		if swap.Succeeded {
			promise.Broken(t, "a compare-and-swap with the old revision %d took the lock", seen)
		}
	}
	if watch := <-c.Watch(ctx, "lock", clientv3.WithRev(seen+1)); !errors.Is(watch.Err(), rpctypes.ErrCompacted) {
		promise.Broken(t, "a watch that resumes after revision %d got %d events and the error %v", seen, len(watch.Events), watch.Err())
	}
}

// TestForkRejectsOldRevisions forks data that lacks the last writes. The new timeline begins at the lowest safe revision.
func TestForkRejectsOldRevisions(t *testing.T) {
	t.Parallel()
	old := newFormedCluster(t, 3)
	lagging, parent := old[2], old[2].authorization().Timeline
	kept := putKey(t, lagging.etcd(), "lock", "alice")
	s := takeSnapshot(t, lagging)
	must(t, lagging.stop())
	var seen int64
	for range 5 {
		seen = putKey(t, old[0].etcd(), "lock", "bob")
	}
	must(t, stopPods(old...))
	origin := timeline.Origin{MinRevision: seen + 2, Request: timeline.Request{Kind: "EtcdRestore", Name: "r", UID: "u"}}
	check := func(pods []*pod, replaced []etcd.ClusterID, recoveries int32) {
		t.Helper()
		want := timeline.Record{
			ID: pods[0].report().Etcd.ClusterID, Lineage: parent.ID, Ancestors: []etcd.ClusterID{parent.ID}, Replaced: replaced, Recoveries: recoveries,
			ForkRevision: kept, FirstRevision: origin.MinRevision, Request: origin.Request,
		}
		for _, p := range pods {
			if got := p.authorization().Timeline; !reflect.DeepEqual(got, want) || got.ID == parent.ID {
				t.Errorf("%s has the timeline %+v, want %+v", p.config.Name, got, want)
			}
		}
		requireOldRevisionRejected(t, pods[0], seen)
	}
	for _, replaced := range [][]etcd.ClusterID{nil, {parent.ID}} { // a bootstrap from a backup, and an in-place restore
		pods, options := newCluster(t, 3), s.restoreOptions()
		options.Origin = origin
		options.Parent, options.Replaces = &parent, replaced
		restoreInto(t, pods, pods, s, options)
		check(pods, replaced, 0)
	}
	lagging.restartHalted("lost")
	req := lagging.forceNewClusterRequest("lost")
	req.Origin = origin
	_, err := lagging.control().ForceNewCluster(t.Context(), req)
	must(t, err)
	awaitReady(lagging)
	check([]*pod{lagging}, nil, 1)
}

// TestForkAboveCompaction verifies that a fork begins above a compaction that has deleted the last key.
func TestForkAboveCompaction(t *testing.T) {
	t.Parallel()
	p := newSingleMember(t)
	putKeys(t, p, 10, 10)
	seen := putKey(t, p.etcd(), "lock", "bob")
	_, err := p.etcd().Compact(t.Context(), seen, clientv3.WithCompactPhysical())
	must(t, err)
	s := takeSnapshot(t, p).withEdit(t, func(tx *bbolt.Tx) error {
		return restore.DeleteEntries(tx.Bucket(volume.KeyBucket), func(revision []byte) bool { return revision[7] > 5 })
	})
	pods, options := newCluster(t, 1), s.restoreOptions()
	options.MinRevision = 1
	restoreInto(t, pods, pods, s, options)
	r := pods[0].report()
	if got := r.Volume.Authorization.Timeline; got.ForkRevision != seen || got.FirstRevision != r.Etcd.Revision {
		t.Errorf("revision %d before and %d after the fork: %+v", seen, r.Etcd.Revision, got)
	}
	requireOldRevisionRejected(t, pods[0], seen)
}

// TestSurviveTwiceWithoutWrites verifies that each fork raises the revision, and keeps keys, leases and users.
func TestSurviveTwiceWithoutWrites(t *testing.T) {
	t.Parallel()
	source, pods := newSourceCluster(t), newCluster(t, 1)
	restoreInto(t, pods, pods, source.testSnapshot, source.restoreOptions())
	p := pods[0]
	for _, grant := range []string{"first", "second"} {
		parent := p.authorization().Timeline
		p.restartHalted(grant)
		p.forceNewCluster(grant)
		checkRestored(t, pods, source, parent.FirstRevision+2)
		if got := p.authorization().Timeline; got.Lineage != parent.Lineage || got.Ancestors[0] != parent.ID || !slices.Equal(got.Ancestors[1:], parent.Ancestors) {
			t.Errorf("%+v does not continue %+v", got, parent)
		}
	}
	p.awaitNoLeftovers()
}

// TestSurvivorRejectsOldMembers verifies that a returning quorum of the old cluster cannot affect the survivor.
func TestSurvivorRejectsOldMembers(t *testing.T) {
	t.Parallel()
	pods := newFormedCluster(t, 3)
	must(t, stopPods(pods...))
	p := pods[0]
	p.restartHalted("lost")
	p.forceNewCluster("lost")
	core, logs := observer.New(zapcore.WarnLevel)
	pods[1].log = zap.New(core)
	startReady(pods[1:]...)
	waitFor(t, "the old member to be rejected", func() bool { return logsContain(logs, "cluster ID mismatch") })
	putKey(t, pods[1].etcd(), "old", "v")
	if revision := putKey(t, p.etcd(), "new", "v"); revision != minRevision+1 || len(getAllKeys(t, p)) != 1 {
		promise.Broken(t, "the survivor has the keys %v", getAllKeys(t, p))
	}
}

// TestSurvivorWithLargeDatabase forks a database that is larger than the free space, as it can be at the default quota.
func TestSurvivorWithLargeDatabase(t *testing.T) {
	if testing.Short() {
		t.Skip("writes 200 MiB")
	}
	t.Parallel()
	p := newPod(t, newClusterCAs(t), "demo-0")
	p.config.Dir = newBoundedVolume(t)
	p.start()
	formCluster(t, []*pod{p})
	putKeys(t, p, 200, 1<<20)
	seen := putKey(t, p.etcd(), "lock", "bob")
	p.restartHalted("lost")
	p.fillVolume(195 << 20)
	p.forceNewCluster("lost")
	p.awaitNoLeftovers()
	p.restart()
	requireKey(t, p, "filled-199")
	requireOldRevisionRejected(t, p, seen)
}

// TestSurvivorWithoutRoom verifies that a fork changes nothing unless a new log fits, and that the reported shortfall
// is all that it needs.
func TestSurvivorWithoutRoom(t *testing.T) {
	t.Parallel()
	p := newPod(t, newClusterCAs(t), "demo-0")
	p.config.Dir = newBoundedVolume(t)
	p.start()
	formCluster(t, []*pod{p})
	putKeys(t, p, 10, 10)
	p.restartHalted("lost")
	const available = 100 << 20
	before, release, req := hashData(t, p.config.Dir), p.fillVolume(available), p.forceNewClusterRequest("lost")
	shortfall := p.report().Volume.ForkShortfall
	if _, err := p.control().ForceNewCluster(t.Context(), req); !isRefusal(err, memberapi.ReasonNoRoom) || p.report().State != memberapi.StateHalted {
		t.Fatalf("got %v and %+v", err, p.report())
	}
	if release(); !maps.Equal(hashData(t, p.config.Dir), before) {
		t.Error("the refused request changed the volume")
	}

	// The space can also disappear after the request was accepted.
	must(t, p.stop())
	p.editRecord(func(r *volume.Record) {
		r.Survivor = &volume.SurvivorGrant{Grant: req.Grant, Log: req.Log, Origin: req.Origin}
	})
	release = p.fillVolume(available)
	p.start()
	waitFor(t, "the refusal", func() bool { return p.report().Reason == memberapi.ReasonVolumeUnusable })
	release()
	p.fillVolume(available + shortfall)
	p.restart()
	putKey(t, p.etcd(), "k", "v")
	if keys := getAllKeys(t, p); len(keys) != 11 || p.report().Volume.Survived != "lost" {
		t.Errorf("keys %v, report %+v", keys, p.report())
	}
}
