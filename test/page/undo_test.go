//go:build page

package page

import (
	"fmt"
	"io"
	"maps"
	"strings"
	"testing"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"k8s.io/cli-runtime/pkg/genericiooptions"

	"github.com/quorate/quorate/internal/plugin/commands/undo"
	"github.com/quorate/quorate/internal/plugin/plugintest"
	"github.com/quorate/quorate/internal/plugin/session"
	"github.com/quorate/quorate/test/chromium"
	"github.com/quorate/quorate/test/realarchive"
	"github.com/quorate/quorate/test/realetcd"
)

// readValuesAndLeases returns the keys under a prefix, without it.
func (f *fixture) readValuesAndLeases(prefix string) map[string]string {
	resp, err := f.Get(f.Context(), prefix, clientv3.WithPrefix())
	if err != nil {
		f.Fatal(err)
	}

	keys := map[string]string{}
	for _, kv := range resp.Kvs {
		keys[strings.TrimPrefix(string(kv.Key), prefix)] = fmt.Sprint(string(kv.Value), " ", kv.Lease)
	}
	return keys
}

func (b *browser) toggleCheckbox(selector string) {
	b.Helper()
	b.WaitUntil(selector+" has the focus", fmt.Sprintf(`!document.querySelector(%s).focus()`, chromium.Quote(selector)))
	b.Press(" ")
}

func (b *browser) clickLastDeletion() {
	b.WaitUntil("a red bar is clicked", `![...document.querySelectorAll('.bins > *')].findLast(bar => !/ 0 deleted/.test(bar.title)).click()`)
}

// TestUndoSlowDeletion deletes 200 keys one by one over 11 seconds and three segments, an hour after a much larger deletion.
func TestUndoSlowDeletion(t *testing.T) {
	f := &fixture{TB: t, Client: newEtcdClient(t, realetcd.StartCluster(t, "demo-0"))}
	a := realarchive.New(t, f.Client, t.TempDir(), "prod", time.Now().Add(-2*time.Hour))
	for first := 0; first < 12_000; first += 125 {
		var puts []clientv3.Op
		for i := range 125 {
			puts = append(puts, clientv3.OpPut(fmt.Sprint("/logs/", first+i), ""))
		}
		f.do(puts...)
	}
	f.putOrders(1, 200, "open")
	want := f.readValuesAndLeases("/orders/")
	a.Begin("first")

	before := f.do(clientv3.OpDelete("/logs/", clientv3.WithPrefix()))
	a.Mark(time.Second)
	a.StoreSegment()
	a.Mark(time.Hour)
	for i := 1; i <= 200; i++ {
		f.do(clientv3.OpDelete(fmt.Sprintf("/orders/%04d", i)))
		a.Mark(55 * time.Millisecond)
		if i == 45 || i == 135 || i == 200 {
			a.StoreSegment()
		}
	}

	// Without an archive, the axis has revisions, and the search has no times.
	b := browsePlugin(t, "--endpoints", f.Endpoints()[0])
	b.Click("History")
	b.WaitForText("There are no older changes")
	b.clickLastDeletion()
	b.WaitForText(fmt.Sprintf("200 keys deleted since revision %d", before))

	f.compact()
	b = browseTargets(t, f.newArchivedTarget(a.StartQueries))
	b.Click("History")
	b.WaitForText("Most deletions: 12,000 keys")
	b.clickLastDeletion()
	b.WaitForText(fmt.Sprintf("200 keys deleted since revision %d", before))
	b.WaitUntil("there is no warning", `!/Checking for deletions|already being deleted/.test(document.body.innerText)`)

	b.Navigate(fmt.Sprintf("demo@%d?screen=compare&folder=", before+45))
	b.WaitForText("155 keys deleted", "Keys were already being deleted at this moment", "lacks 45 keys")
	b.checkScreen("compare-mid-deletion")
	b.Click(fmt.Sprint("Compare with revision ", before))
	b.WaitForText(fmt.Sprintf("200 keys deleted since revision %d", before))

	b.toggleCheckbox(".delete label input")
	b.Click("Preview…")
	b.Click("Bring back 200 keys")
	b.WaitForText("There are no differences")
	if got := f.readValuesAndLeases("/orders/"); !maps.Equal(got, want) {
		t.Errorf("%d of %d keys are back", len(got), len(want))
	}
	for _, message := range b.TakeConsoleErrors() {
		t.Error("console error: " + message)
	}
}

// TestBringBackMatchesRevert makes the same mistake under two prefixes, and undoes one in the page and one with the command.
func TestBringBackMatchesRevert(t *testing.T) {
	f := &fixture{TB: t, Client: newEtcdClient(t, realetcd.StartCluster(t, "demo-0"))}
	grant := func() clientv3.LeaseID {
		lease, err := f.Grant(t.Context(), 3600)
		plugintest.Must(t, err)
		return lease.ID
	}
	live, ended, later := grant(), grant(), grant()
	putBoth := func(key, value string, lease clientv3.LeaseID) int64 {
		return f.do(clientv3.OpPut("page/"+key, value, clientv3.WithLease(lease)), clientv3.OpPut("cli/"+key, value, clientv3.WithLease(lease)))
	}

	var past int64
	for key, lease := range map[string]clientv3.LeaseID{
		"plain": 0, "recreated": 0, "recreated-late": 0, "gained-lease": 0, "service": live, "lost-lease": live, "lock": ended, "registered-again": ended,
	} {
		past = putBoth(key, "old", lease)
	}
	f.do(clientv3.OpDelete("", clientv3.WithPrefix()))
	_, err := f.Revoke(t.Context(), ended)
	plugintest.Must(t, err)
	putBoth("gained-lease", "new", later)
	putBoth("lost-lease", "old", 0)
	until := putBoth("registered-again", "old", later)

	revert := func(flags ...string) {
		cmd := undo.NewRevertCommand(session.New(genericiooptions.IOStreams{Out: io.Discard, ErrOut: io.Discard}))
		cmd.SetArgs(append(flags, "--endpoints", f.Endpoints()[0], "--prefix=cli/", fmt.Sprint("--revision=", past), fmt.Sprint("--until=", until), "--yes"))
		plugintest.Must(t, cmd.ExecuteContext(t.Context()))
	}
	want := map[string]string{
		"plain": "old 0", "recreated": "newer 0", "recreated-late": "newer 0", "gained-lease": "old 0",
		"service": fmt.Sprint("old ", live), "lost-lease": fmt.Sprint("old ", live), "registered-again": fmt.Sprint("old ", later),
	}
	requireResult := func() {
		t.Helper()
		if page, cli := f.readValuesAndLeases("page/"), f.readValuesAndLeases("cli/"); !maps.Equal(page, want) || !maps.Equal(cli, want) {
			t.Fatalf("the page gives %q, and the command %q, want %q", page, cli, want)
		}
	}

	b := browsePlugin(t, "--endpoints", f.Endpoints()[0])
	b.WaitForText("History")
	b.Navigate(fmt.Sprintf("etcd@%d?screen=compare&folder=page/", past))
	b.WaitForText("5 keys deleted", "2 keys changed", "1 unchanged")
	b.toggleCheckbox(".delete label input")
	b.toggleCheckbox(".update label input")
	putBoth("recreated", "newer", 0)
	b.Click("Preview…")
	b.WaitForText("3 keys to create", "2 keys to overwrite", "1 key written again since the comparison")
	b.WaitForText("1 key whose lease has ended", fmt.Sprintf("with lease %x", live))
	b.checkScreen("bring-back-leases")
	putBoth("recreated-late", "newer", 0)
	b.Click("Bring back 5 keys")
	b.WaitForText("4 keys written. Left 1 key that changed", "page/recreated-late")
	revert()
	requireResult()

	b.Click("Close")
	b.WaitForText("1 key deleted")
	b.toggleCheckbox(`[aria-label="page/lock"]`)
	b.Click("Preview…")
	b.WaitForText("Nothing would change")
	b.toggleCheckbox(".write-set .choice input")
	b.WaitForText("without a lease: never expires")
	b.Click("Bring back 1 key")
	b.WaitForText("6 unchanged")
	revert("--include-expired")
	want["lock"] = "old 0"
	requireResult()
	for _, message := range b.TakeConsoleErrors() {
		t.Error("console error: " + message)
	}
}

// TestSnapshotOfOtherCluster verifies the hint. TestRecoverKeys verifies that a cluster's own snapshot has none.
func TestSnapshotOfOtherCluster(t *testing.T) {
	other := &fixture{TB: t, Client: newEtcdClient(t, realetcd.StartCluster(t, "staging-0"))}
	other.putOrders(1, 3, "open")
	path, _ := realetcd.SaveSnapshot(t, other.Client)

	b := browsePlugin(t, "--snapshot", path, "--endpoints", realetcd.StartCluster(t, "demo-0")[0].ClientURL)
	b.WaitForText("/orders/") // The list of targets, which is shown first, has a link of the same name.
	b.Click("Compare")
	b.WaitForText("3 keys deleted", "This snapshot may be of another cluster")
	b.checkScreen("compare-other-cluster")
}
