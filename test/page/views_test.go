//go:build page

package page

import (
	"context"
	"errors"
	"io"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/backup/query"
	"github.com/quorate/quorate/internal/explorer"
	"github.com/quorate/quorate/internal/explorer/keyspace"
	"github.com/quorate/quorate/internal/lib/raftlog"
	"github.com/quorate/quorate/test/chromium"
	"github.com/quorate/quorate/test/realetcd"
)

func TestOldScanSaysItsAge(t *testing.T) {
	f, b := browseNewCluster(t, "a")
	f.put("first", "")
	b.Navigate("demo?screen=usage")
	b.WaitForText("Complete:", "in 1 key at revision 2")

	b.Click("Leases")
	b.WaitForText("There are no leases")
	f.put("second", "")
	f.put("third", "")
	b.Click("Usage")
	b.WaitForText("Earlier scan:", "in 1 key at revision 2", "etcd has had 2 writes since")
	b.waitForNoText("Complete")
	chromium.Evaluate[bool](b.Tab, `(now => Boolean(Date.now = () => now() + 600_000))(Date.now)`)
	b.WaitForText("10 min ago")
	b.checkScreen("usage-earlier")

	b.Navigate("demo?screen=usage")
	b.WaitForText("Complete:", "in 3 keys")
	f.put("fourth", "")
	b.WaitForText("etcd has had 1 write since")
	b.Click("Scan")
	b.WaitForText("Complete:", "in 4 keys")
	b.waitForNoText("write since")
}

// TestClusterListCountsAllMembers gives the explorer only the endpoints of the running members, as the plugin does.
func TestClusterListCountsAllMembers(t *testing.T) {
	members := realetcd.StartProcesses(t, "", "demo-0", "demo-1", "demo-2")
	newTarget := func(id string, err error) explorer.ResolvedTarget {
		return explorer.ResolvedTarget{Target: explorer.Target{ID: id, Title: id}, Connect: func(ctx context.Context) (*keyspace.Client, error) {
			if err != nil {
				return nil, err
			}
			return keyspace.Open(ctx, keyspace.Target{Endpoints: []string{members[0].ClientURL, members[1].ClientURL}})
		}}
	}
	b := browseTargets(t, newTarget("demo", nil),
		newTarget("asleep", explorer.Errorf(explorer.CodeHibernated, "asleep is hibernated, so no member is running.")),
		newTarget("former", explorer.Errorf(explorer.CodeDeleted, "The EtcdCluster former was deleted.")))
	b.WaitForText("The cluster is hibernated", "The cluster was deleted")
	b.waitForNoText("No answer")

	b.Click("Overview")
	b.WaitForText("3 of 3 voters healthy")
	members[2].Kill()
	b.WaitForText("Degraded", "2 of 3 voters healthy")
	b.Click("Quorate explorer")
	b.WaitUntil("the count is red", `document.querySelector('.cluster .health.bad')?.innerText === '2 of 3 members healthy'`)
	b.WaitForText("demo-2", "is disconnected")
	b.checkScreen("clusters-degraded")
}

// TestLostQuorumIsAnEmergency has the status of a cluster with frozen members: the operator waits, and gives no advice.
func TestLostQuorumIsAnEmergency(t *testing.T) {
	c, b := browseOperatedCluster(t)
	b.WaitForText("3 of 3 voters healthy")
	c.members[1].Close()
	c.members[2].Close()
	b.WaitForText("No quorum", "Bring the missing members back") // The operator has not noticed it yet.

	c.report(v1alpha1.EtcdClusterStatus{}, v1alpha1.ConditionProgressing, "QuorumLost",
		"No quorum of members answers (timed out). Waiting for demo-1 (also demo-2): its pod does not answer the operator.", metav1.ConditionFalse)
	const bannerJS = `(e => e?.innerText.includes('Reads and writes fail') && e.querySelector('.advice a[href*="lost-quorum"]'))(
		document.querySelector('.operation.problem'))`
	b.WaitUntil("a red banner has the next action", bannerJS)
	b.waitForNoText("In progress")
	b.checkScreen("quorum-outage")
	b.Click("Keys")
	b.WaitUntil("the keys have that banner too", bannerJS+` && document.querySelector('.keys')`)
}

// TestNoErrorDuringMerge holds the Job back, so that a compacted revision stays unopened.
func TestNoErrorDuringMerge(t *testing.T) {
	c := newRestorableCluster(t)
	c.put("/old", "")
	c.put("/new", "")
	c.archiveAndCompact()
	scheduled := make(chan struct{})
	b := browseTargets(t, c.newArchivedTarget(func(ctx context.Context) (*query.Client, error) {
		select {
		case <-scheduled:
		case <-ctx.Done():
		}
		return c.startQueries(ctx)
	}))
	b.WaitForText("1 of 1 voter")

	b.follow("demo@2?folder=/")
	b.WaitForText("Waiting for the Job") // This text appears after a second.
	if chromium.Evaluate[bool](b.Tab, `!!document.querySelector('[role=alert]')`) {
		t.Error("the page shows an error while it waits for the merge")
	}
	b.checkScreen("archive-merging")

	close(scheduled)
	b.waitForTree("/ old")
	b.WaitUntil("there is no error", `!document.querySelector('[role=alert]')`)
}

// unreadableLog offers the Raft log, and has no member.
type unreadableLog struct{}

func (unreadableLog) ListMembers(context.Context) ([]string, error) {
	return nil, errors.New("no agent is running")
}

func (unreadableLog) Read(context.Context, string, raftlog.Query, io.Writer) (raftlog.Page, error) {
	return raftlog.Page{}, errors.New("no agent is running")
}

// TestTitleNamesUserOnlyWhereItApplies visits the views to which etcd's roles do not apply.
func TestTitleNamesUserOnlyWhereItApplies(t *testing.T) {
	c := newRestorableCluster(t)
	c.put("/other/key", "")
	c.put("/mine/key", "")
	c.archiveAndCompact()
	target := c.newArchivedTarget(c.startQueries)
	target.Target, target.WAL = target.WithLogin("orders"), unreadableLog{}
	b := browseTargets(t, target)
	b.WaitForText("1 of 1 voter")

	for _, view := range []struct{ route, title, note string }{
		{"demo?folder=/", "demo (prod) as orders", ""},
		{"demo?screen=wal", "demo (prod)", "The Raft log has the keys of all users"},
		{"demo?screen=leases", "demo (prod) as orders", ""},
		{"demo@2?folder=/", "demo (prod) at revision 2", "The archive has the keys of all users"},
		{"demo?screen=history", "demo (prod)", "The archive has the keys of all users"},
	} {
		b.follow(view.route)
		b.WaitUntil(view.route+" has the title "+view.title, `(title => document.querySelector('.target-title').innerText === title &&
			document.title.endsWith(title + ' – Quorate explorer'))(`+chromium.Quote(view.title)+`)`)
		b.WaitUntil("its note is "+view.note, `(document.querySelector('.permissions')?.innerText.split('.')[0] ?? '') === `+chromium.Quote(view.note))
	}
	b.WaitForText("/other/key")
	b.checkScreen("history-as-user")
}
