//go:build page

package page

import (
	"fmt"
	"testing"

	"github.com/chromedp/chromedp"
	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/quorate/quorate/test/chromium"
	"github.com/quorate/quorate/test/realetcd"
	"github.com/quorate/quorate/test/realmember"
)

func (f *fixture) putOrders(first, last int, state string) (revision int64) {
	for i := first; i <= last; i++ {
		revision = f.put(fmt.Sprintf("/orders/%04d", i), state)
	}
	return revision
}

func (b *browser) clickLargestDeletion() {
	bar := chromium.Evaluate[struct{ X, Y float64 }](b.Tab, `[...document.querySelectorAll('.bins .deletes')]
		.map(e => e.getBoundingClientRect()).filter(r => r.height > 50).map(r => ({X: r.x + r.width / 2, Y: r.y + 10}))[0]`)
	b.Do(chromedp.MouseClickXY(bar.X, bar.Y))
}

// bringOrdersBack applies a comparison in which 340 orders are deleted.
func (b *browser) bringOrdersBack(f *fixture) {
	b.WaitUntil("the checkbox has the focus", `!document.querySelector('.delete label input').focus()`)
	b.Press(" ")
	b.Click("Preview…")
	b.Click("Bring back 340 keys")
	b.WaitForText("340 unchanged")
	for key, want := range map[string]string{"/orders/0001": "open", "/orders/0290": "paid", "/orders/0340": "paid", "/orders/0342": "open"} {
		if got := f.getValue(key); got != want {
			f.Errorf("%s is %q, want %q", key, got, want)
		}
	}
}

// TestHistoryPage starts with the last backup, as a user would. The page leads to etcd's newer history, which brings all keys back.
func TestHistoryPage(t *testing.T) {
	f := &fixture{TB: t, Client: newEtcdClient(t, realetcd.StartCluster(t, "demo-0"))}
	f.putOrders(1, 300, "open")
	path, _ := realetcd.SaveSnapshot(t, f.Client)
	f.putOrders(281, 340, "paid")
	deletion, err := f.Delete(t.Context(), "/orders/", clientv3.WithPrefix())
	if err != nil {
		t.Fatal(err)
	}
	before := deletion.Header.Revision - 1
	f.putOrders(341, 400, "open")

	b := browsePlugin(t, "--snapshot", path, "--endpoints", f.Endpoints()[0])
	b.Click("History")
	b.WaitForText("Searched the revisions 2 to 301", "/orders/0300")
	b.Click("Compare")
	b.WaitForText("300 keys deleted", "A newer source exists")
	b.checkScreen("newer-source")
	b.Click("Open its history")
	b.WaitForText("Largest deletions", "340 keys deleted", "/orders/0001 to /orders/0340", "There are no older changes")
	b.checkScreen("timeline")

	b.clickLargestDeletion()
	b.WaitForText(fmt.Sprintf("340 keys deleted since revision %d", before), "60 keys created")
	b.bringOrdersBack(f)
	for _, message := range b.TakeConsoleErrors() {
		t.Error("console error: " + message)
	}
}

// TestBrowsePastRevision verifies that `ui --revision` shows the old keys until they are compacted, and never the current ones.
func TestBrowsePastRevision(t *testing.T) {
	f := &fixture{TB: t, Client: newEtcdClient(t, realetcd.StartCluster(t, "demo-0"))}
	revision := f.put("greeting", "hello")
	f.put("greeting", "goodbye")
	current := f.put("later", "")
	b := browsePlugin(t, "--revision", fmt.Sprint(revision), "--endpoints", f.Endpoints()[0])
	b.WaitForText(fmt.Sprintf("These are the keys as of revision %d", revision), "greeting")
	b.WaitUntil("nothing is newer, offers a change or looks live", `!/later|New key|Import|Live|Overview/.test(document.body.innerText)`)
	b.checkScreen("past")
	b.Click("greeting")
	b.WaitForText("hello")
	if _, err := f.Compact(t.Context(), current); err != nil {
		t.Fatal(err)
	}
	b.Do(chromedp.Reload())
	b.WaitForText("This revision was compacted")
	b.Click("Show the current value")
	b.WaitForText("goodbye")
}

// TestWritersPage verifies that a key's revisions and the History screen name the writer, and show its name as text.
func TestWritersPage(t *testing.T) {
	must := func(_ any, err error) {
		if t.Helper(); err != nil {
			t.Fatal(err)
		}
	}
	c, err := realmember.StartPlaintext(t.Context(), t.TempDir(), 1)
	t.Cleanup(c.Close)
	must(nil, err)
	must(c.Etcd.Put(t.Context(), "greeting", "forgotten"))
	c.Members[0].Stop()
	must(nil, c.Members[0].Start())
	must(nil, c.AwaitReady(t.Context()))
	config, err := c.ClientTLS("<img src=x>\u202e")
	must(nil, err)
	hostile, err := clientv3.New(clientv3.Config{Endpoints: c.Endpoints, TLS: config})
	must(nil, err)
	t.Cleanup(func() { _ = hostile.Close() })
	must(hostile.Put(t.Context(), "greeting", "hello"))
	must(c.Etcd.Delete(t.Context(), "greeting"))

	b := browsePlugin(t, "--endpoints", "http://"+c.Hosts[0]+":2379")
	const hostileWriter = `"<img src=x>\u202e" from 127.`
	b.Click("History")
	b.WaitForText("1 key deleted", "root from 127.", hostileWriter, "A writer is unknown if")
	b.checkScreen("timeline-writers")
	b.Navigate("etcd?key=greeting&tab=history")
	b.WaitForText("last value", "root from 127.", hostileWriter, "writer and time unknown")
	b.checkScreen("history-writers")
	for _, message := range b.TakeConsoleErrors() {
		t.Error("console error: " + message)
	}
}
