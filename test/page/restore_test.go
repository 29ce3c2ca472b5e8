//go:build page

package page

import (
	"context"
	"fmt"
	"path/filepath"
	"sync/atomic"
	"testing"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	etcdutl "go.etcd.io/etcd/etcdutl/v3/snapshot"
	"go.uber.org/zap"

	"github.com/quorate/quorate/internal/backup/query"
	"github.com/quorate/quorate/internal/lib/timeline"
	"github.com/quorate/quorate/internal/plugin/plugintest"
	"github.com/quorate/quorate/test/chromium"
	"github.com/quorate/quorate/test/realarchive"
	"github.com/quorate/quorate/test/realetcd"
)

// restorableCluster is one archived member. As with Quorate, a restore keeps its address, and gives it a new cluster ID.
type restorableCluster struct {
	*fixture
	// archive plays the cluster's status too: a query that starts later reads the timeline that it has then.
	archive atomic.Pointer[realarchive.Archive]
}

func newRestorableCluster(t *testing.T) *restorableCluster {
	members := realetcd.StartCluster(t, "demo-0")
	c := &restorableCluster{fixture: &fixture{TB: t, Client: newEtcdClient(t, members), members: members}}
	c.archive.Store(realarchive.New(t, c.Client, t.TempDir(), "prod", time.Now().Add(-time.Hour)))
	c.archive.Load().Begin("first")
	return c
}

func (c *restorableCluster) startQueries(ctx context.Context) (*query.Client, error) {
	return c.archive.Load().StartQueries(ctx)
}

// archiveAndCompact leaves the writes until now only in the archive.
func (c *restorableCluster) archiveAndCompact() {
	c.archive.Load().Mark(time.Minute)
	c.archive.Load().StoreSegment()
	c.compact()
}

// restore replaces the data with a snapshot of forkRevision, and begins the archive of the new timeline.
func (c *restorableCluster) restore(t *testing.T, snapshot string, forkRevision int64) {
	m, dir, parent := c.members[0], c.TempDir(), c.archive.Load()
	origin := timeline.Origin{Parent: &parent.Timeline, Replaces: parent.Timeline.WithSuperseded(), MinRevision: timeline.MinRevision(time.Now(), c.do())}
	m.Close()

	plugintest.Must(t, etcdutl.NewV3(zap.NewNop()).Restore(etcdutl.RestoreConfig{
		SnapshotPath: snapshot, Name: m.Name, OutputDataDir: filepath.Join(dir, m.Name), PeerURLs: []string{m.PeerURL},
		InitialCluster: m.Name + "=" + m.PeerURL, InitialClusterToken: "restored", RevisionBump: uint64(origin.MinRevision - forkRevision), MarkCompacted: true,
	}))
	m.Start(c, dir, "existing", m.Name+"="+m.PeerURL)

	c.Client = newEtcdClient(c, c.members) // The old client would wait for its backoff.
	next := realarchive.New(c, c.Client, parent.Dir, "prod", parent.Now.Add(time.Minute))
	next.Timeline = origin.Begin(next.Timeline.ID, forkRevision)
	next.Superseded = next.Timeline.Replaced
	next.Begin("after-restore")
	c.archive.Store(next)
}

// follow opens a route as a link within the page does. Unlike Navigate, it keeps what the page has read.
func (b *browser) follow(fragment string) {
	chromium.Evaluate[bool](b.Tab, "Boolean(location.hash = "+chromium.Quote(fragment)+")")
}

func (b *browser) waitForNoText(text string) {
	b.Helper()
	b.WaitUntil("the page does not show "+text, "!document.body.innerText.includes("+chromium.Quote(text)+")")
}

// TestExplorerAcrossRestore keeps one explorer and one page open while a restore discards writes. The page is never reloaded.
func TestExplorerAcrossRestore(t *testing.T) {
	c := newRestorableCluster(t)
	c.putOrders(1, 30, "open")
	forkRevision := c.put("/kept", "")
	snapshot, _ := realetcd.SaveSnapshot(t, c.Client)
	lease, err := c.Grant(t.Context(), 3600)
	plugintest.Must(t, err)
	c.put("/late/session", "", clientv3.WithLease(lease.ID))
	c.do(clientv3.OpDelete("/orders/002", clientv3.WithPrefix()))
	c.archiveAndCompact()

	b := browseTargets(t, c.newArchivedTarget(c.startQueries))
	b.Click("History")
	b.WaitForText("Timeline "+c.archive.Load().Timeline.ID.String(), "10 keys deleted", "/late/session")
	b.waitForNoText("discarded")
	b.Click("Usage")
	b.WaitForText("Complete:", "in 22 keys")
	b.follow("demo?folder=/")
	b.waitForTree("/ kept late/ orders/")
	b.follow("demo?folder=/&search=session")
	b.WaitForText("1 found")

	c.restore(t, snapshot, forkRevision)
	b.WaitForText("The cluster was restored or replaced", "No key has")
	b.Click("Usage")
	b.WaitForText("Complete:", "in 31 keys")
	b.follow("demo?folder=/")
	b.waitForTree("/ kept orders/")
	b.WaitForText("Live")

	// A deletion on the new timeline can be undone from the archive.
	before := c.put("/orders/0007", "paid")
	c.do(clientv3.OpDelete("/orders/", clientv3.WithPrefix()))
	c.put("/later", "")
	c.archiveAndCompact()
	b.Click("History")
	b.WaitForText("Timeline "+c.archive.Load().Timeline.ID.String(), "30 keys deleted", "The cluster was restored between", "A restore has discarded")
	b.waitForNoText("The archive lacks")
	b.WaitUntil("exactly the writes after the backup are marked", fmt.Sprintf(
		`[...document.querySelectorAll('tr.discarded th')].map(e => e.innerText).join() === '%d,%d'`, forkRevision+2, forkRevision+1))
	chromium.Evaluate[bool](b.Tab, `!document.querySelector('tr.discarded').scrollIntoView({block: 'center'})`)
	b.checkScreen("history-after-restore")
	b.Click("Compare")
	b.WaitForText(fmt.Sprintf("30 keys deleted since revision %d", before))
	b.WaitUntil("the checkbox has the focus", `!document.querySelector('.delete label input').focus()`)
	b.Press(" ")
	b.Click("Preview…")
	b.Click("Bring back 30 keys")
	b.WaitForText("31 unchanged")
	if got := c.getValue("/orders/0007"); got != "paid" {
		t.Errorf("the key came back as %q", got)
	}

	// A discarded write is still in the archive.
	b.Click("History")
	b.follow("demo?screen=history&folder=/late/")
	b.Click("Compare after")
	b.WaitForText(fmt.Sprintf("1 key deleted since revision %d", forkRevision+1))
	for _, message := range b.TakeConsoleErrors() {
		t.Error("console error: " + message)
	}
}

// TestLeasesAcrossRestore shows a view that has no watch.
func TestLeasesAcrossRestore(t *testing.T) {
	c := newRestorableCluster(t)
	forkRevision := c.put("/kept", "")
	snapshot, _ := realetcd.SaveSnapshot(t, c.Client)
	_, err := c.Grant(t.Context(), 3600)
	plugintest.Must(t, err)

	b := browseTargets(t, c.newArchivedTarget(c.startQueries))
	b.Click("History")
	b.WaitForText("Timeline ")
	b.Click("Leases")
	b.WaitForText("3600 s", "Read ", " s ago")
	b.checkScreen("leases-age")
	c.restore(t, snapshot, forkRevision)
	b.WaitForText("There are no leases")
}
