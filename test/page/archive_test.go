//go:build page

package page

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"os"
	"sync/atomic"
	"testing"
	"time"

	bolt "go.etcd.io/bbolt"
	"go.etcd.io/etcd/api/v3/mvccpb"
	clientv3 "go.etcd.io/etcd/client/v3"
	"google.golang.org/protobuf/proto"

	"github.com/quorate/quorate/internal/backup/query"
	"github.com/quorate/quorate/internal/explorer"
	"github.com/quorate/quorate/internal/explorer/archived"
	"github.com/quorate/quorate/internal/explorer/keyspace"
	"github.com/quorate/quorate/internal/explorer/snapshot"
	"github.com/quorate/quorate/internal/lib/records"
	"github.com/quorate/quorate/internal/plugin/plugintest"
	"github.com/quorate/quorate/test/realarchive"
	"github.com/quorate/quorate/test/realetcd"
)

func (f *fixture) newArchivedTarget(start archived.StartFunc) explorer.ResolvedTarget {
	archive := archived.New(start)
	f.Cleanup(archive.Close)
	return explorer.ResolvedTarget{
		Target: explorer.Target{ID: "demo", Title: "demo (prod)", CanReveal: true}, Archive: archive,
		Connect: func(ctx context.Context) (*keyspace.Client, error) {
			return keyspace.Open(ctx, keyspace.Target{Endpoints: f.Endpoints()})
		},
	}
}

func (f *fixture) do(operations ...clientv3.Op) int64 {
	resp, err := f.Txn(f.Context()).Then(operations...).Commit()
	if err != nil {
		f.Fatal(err)
	}
	return resp.Header.Revision
}

func (f *fixture) compact() {
	if _, err := f.Compact(f.Context(), f.do()); err != nil {
		f.Fatal(err)
	}
}

// archiveTraffic writes and archives sessions for a number of quarters of an hour.
func (f *fixture) archiveTraffic(a *realarchive.Archive, quarters int) {
	for range quarters {
		revision := a.Mark(15*time.Minute - time.Second)
		var puts []clientv3.Op
		for i := range 10 + 3*min(a.Now.Hour(), 24-a.Now.Hour()) + int(revision*revision%11) {
			puts = append(puts, clientv3.OpPut(fmt.Sprint("/sessions/", i), ""))
		}
		f.do(puts...)
		f.do(clientv3.OpDelete("/sessions/7"))
		a.Mark(time.Second)
		a.StoreSegment()
	}
}

// TestHistoryPageWithArchive leads from a backup to a deletion that etcd has compacted, and brings all keys back by a merge.
func TestHistoryPageWithArchive(t *testing.T) {
	dir := t.TempDir()
	former := &fixture{TB: t, Client: newEtcdClient(t, realetcd.StartCluster(t, "former"))}
	beforeRestore := realarchive.New(t, former.Client, dir, "prod", time.Date(2026, 3, 9, 16, 0, 0, 0, time.UTC))
	beforeRestore.Begin("first")
	former.archiveTraffic(beforeRestore, 14)

	f := &fixture{TB: t, Client: newEtcdClient(t, realetcd.StartCluster(t, "demo-0"))}
	a := realarchive.New(t, f.Client, dir, "prod", beforeRestore.Now.Add(time.Minute))
	a.Superseded = append(a.Superseded, beforeRestore.Timeline.ID)
	f.putOrders(1, 300, "open")
	a.Begin("after-restore")
	f.archiveTraffic(a, 30)
	a.StoreBackup("nightly")
	f.archiveTraffic(a, 12)
	lost := f.put("/lost", "")
	f.put("/lost", "")
	a.Mark(time.Hour)
	a.Begin("after-gap")
	path, _ := realetcd.SaveSnapshot(t, f.Client)
	f.archiveTraffic(a, 22)
	before := f.putOrders(281, 340, "paid") // They are in the segment of the deletion.
	a.Mark(2 * time.Second)
	f.do(clientv3.OpDelete("/orders/", clientv3.WithPrefix()))
	a.Mark(time.Second)
	a.StoreSegment()
	f.archiveTraffic(a, 14)
	f.compact()
	recent := f.putOrders(341, 342, "open")

	file, err := snapshot.Open(t.Context(), path)
	plugintest.Must(t, err)
	t.Cleanup(file.Close)
	backup := explorer.Target{ID: "backup", Title: "after-gap", ReadOnly: "A backup.", Snapshot: &explorer.Snapshot{Revision: file.Revision, Cluster: "demo"}}
	var jobs atomic.Int32
	b := browseTargets(t, explorer.ResolvedTarget{Target: backup, Connect: file.Connect},
		f.newArchivedTarget(func(ctx context.Context) (*query.Client, error) {
			jobs.Add(1)
			return a.StartQueries(ctx)
		}))
	b.WaitForText("A backup.")
	b.Navigate("demo?folder=/orders/")
	if b.WaitForText("0342"); jobs.Load() != 0 {
		t.Error("a Job was started to browse the current keys")
	}
	b.Navigate("backup?screen=compare&folder=/orders/")
	b.WaitForText("300 keys deleted", "The archive continues until")
	b.Click("Open its history")
	b.WaitForText("340 keys deleted", "/orders/0342", "in the archive", "The archive lacks the revisions", "The cluster was restored", "Most deletions: 341 keys")
	b.WaitUntil("the tables have times", `/2026.*340 keys deleted/.test(document.body.innerText) && /after .*1 key written/.test(document.body.innerText)`)
	b.WaitUntil("the axis has all events", `['backup', 'fork', 'gap'].map(kind => document.querySelectorAll('.axis b.' + kind).length).join() == '4,1,1'`)
	b.checkScreen("archive")
	b.saveDocsScreenshot("explorer-timeline")
	b.clickLargestDeletion()
	b.WaitForText(fmt.Sprintf("Revision %d, from the archive. Written", before), fmt.Sprintf("340 keys deleted since revision %d", before))
	b.checkScreen("archive-moment")
	b.bringOrdersBack(f)
	b.Navigate(fmt.Sprintf("demo@%d?key=/orders/0290", before-59))
	b.WaitForText(fmt.Sprintf("Revision %d, from the archive", before-59), "0290", "open")
	b.Navigate(fmt.Sprintf("demo@%d?folder=", recent))
	b.WaitForText("from etcd's history")
	for _, message := range b.TakeConsoleErrors() {
		t.Error("console error: " + message)
	}
	b.Navigate(fmt.Sprintf("demo@%d?folder=", lost))
	if b.WaitForText("in a gap", "The nearest moment"); jobs.Load() != 1 {
		t.Errorf("%d Jobs were started", jobs.Load())
	}
}

// TestHistoryPageWithoutJob verifies that etcd's history works while the archive does not, and that the page recovers.
func TestHistoryPageWithoutJob(t *testing.T) {
	f := &fixture{TB: t, Client: newEtcdClient(t, realetcd.StartCluster(t, "demo-0"))}
	a := realarchive.New(t, f.Client, t.TempDir(), "prod", time.Now().Add(-time.Hour))
	a.Begin("first")
	f.archiveTraffic(a, 2)
	f.compact()
	f.put("/recent", "")
	var isAllowed atomic.Bool
	scheduled := make(chan struct{})
	b := browseTargets(t, f.newArchivedTarget(func(ctx context.Context) (*query.Client, error) {
		if !isAllowed.Load() {
			return nil, errors.New("create the Job: forbidden")
		}
		select {
		case <-scheduled:
		case <-ctx.Done():
		}
		return a.StartQueries(ctx)
	}))
	b.Click("History")
	b.WaitForText("/recent", "create the Job: forbidden", "Try again", "unknown")
	b.checkScreen("archive-denied")
	isAllowed.Store(true)
	b.Navigate("demo@2?folder=/")
	b.WaitForText("This revision comes from the archive. Waiting for the Job")
	close(scheduled)
	b.WaitForText("Revision 2, from the archive", "sessions")
	b.Click("History")
	b.Click("Last 10 minutes")
	b.WaitForText("keys written (up to 0)", "The archive ends on")
}

// TestSearchOlderRevisions has more changes than one request lists.
func TestSearchOlderRevisions(t *testing.T) {
	f := &fixture{TB: t, Client: newEtcdClient(t, realetcd.StartCluster(t, "demo-0"))}
	f.putOrders(1, 3, "open")
	last := f.do(clientv3.OpDelete("/orders/", clientv3.WithPrefix()))
	path, content := realetcd.SaveSnapshot(t, f.Client)
	plugintest.Must(t, os.Truncate(path, int64(len(content)-sha256.Size)))
	db, err := bolt.Open(path, 0, nil) // Writing so many revisions through etcd would take a minute.
	plugintest.Must(t, err)
	plugintest.Must(t, db.Update(func(tx *bolt.Tx) error {
		value, err := proto.Marshal(&mvccpb.KeyValue{Key: []byte("/counter")})
		for revision := last + 1; revision <= 52_000 && err == nil; revision++ {
			err = tx.Bucket([]byte("key")).Put(records.RevisionKey(revision), value)
		}
		return err
	}))
	plugintest.Must(t, db.Close())
	b := browsePlugin(t, "--snapshot", path)
	b.Click("History")
	b.Click("Search older revisions")
	b.WaitForText("Searched the revisions 2 to 52000.", "3 keys deleted", "There are no older changes")
}
