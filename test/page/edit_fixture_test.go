//go:build page

package page

import (
	"context"
	"fmt"
	"log/slog"
	"net"
	"strconv"
	"testing"

	"github.com/chromedp/cdproto/input"
	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"
	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/quorate/quorate/internal/explorer"
	"github.com/quorate/quorate/internal/explorer/keyspace"
	"github.com/quorate/quorate/test/chromium"
	"github.com/quorate/quorate/test/realetcd"
)

// startEditing runs an explorer for one empty etcd with authentication. The target "demo" connects as root, and "writer"
// as a user that may only write below inbox/.
func startEditing(t *testing.T) (*fixture, *browser) {
	members := realetcd.StartCluster(t, "demo-0")
	endpoints := []string{members[0].ClientURL}
	realetcd.EnableAuthWithReader(t, newEtcdClient(t, members), "writer", "public/")

	root, err := clientv3.New(clientv3.Config{Endpoints: endpoints, Username: "root", Password: realetcd.Password})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = root.Close() })
	if _, err := root.RoleGrantPermission(t.Context(), "writer", "inbox/", "inbox0", clientv3.PermissionType(clientv3.PermWrite)); err != nil {
		t.Fatal(err)
	}

	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	server := &explorer.LocalServer{Listener: listener, Log: slog.New(slog.DiscardHandler)}
	for id, user := range map[string]string{"demo": "root", "writer": "writer"} {
		server.Targets = append(server.Targets, explorer.ResolvedTarget{
			Target: explorer.Target{ID: id, Title: id, CanReveal: true},
			Connect: func(ctx context.Context) (*keyspace.Client, error) {
				return keyspace.Open(ctx, keyspace.Target{Endpoints: endpoints, Username: user, Password: realetcd.Password})
			},
		})
	}

	url := server.URL()
	serveErr := make(chan error, 1)
	go func() { serveErr <- server.Serve(t.Context()) }()
	t.Cleanup(func() {
		if err := <-serveErr; err != nil {
			t.Error(err)
		}
	})

	b := &browser{chromium.Launch(t, url)}
	b.EmulateDisplay("light", viewportWidth, viewportHeight)
	return &fixture{TB: t, Client: root}, b
}

func (f *fixture) deleteKey(key string) {
	f.Helper()
	if _, err := f.Delete(f.Context(), key); err != nil {
		f.Fatal(err)
	}
}

func (f *fixture) expectValue(key, want string) {
	f.Helper()
	if got := f.getValue(key); got != want {
		f.Errorf("%s is %.200q, want %.200q", key, got, want)
	}
}

func formatRevision(revision int64) string { return strconv.FormatInt(revision, 10) }

// followLink changes the route without loading the page again, so drafts stay.
func (b *browser) followLink(fragment string) {
	b.Helper()
	chromium.Evaluate[string](b.Tab, "location.hash = "+chromium.Quote(fragment))
}

// openEditor shows the Edit tab of a key of "demo", with the cursor at the start of the text.
func (b *browser) openEditor(key string) {
	b.Helper()
	b.followLink("demo?key=" + key + "&tab=edit")
	b.WaitUntil("the text has the focus", `document.activeElement.matches('.edit .cm-content')`)
}

func (b *browser) pressWithControl(key string) {
	b.Helper()
	b.Do(chromedp.KeyEvent(key, chromedp.KeyModifiers(chromedp.ModifierCtrl)))
}

// pressEnter sends one event. chromedp sends two, of which the second types a line break although the editor has handled the first.
func (b *browser) pressEnter() {
	b.Helper()
	b.Do(chromedp.Func(func(ctx context.Context, _ *chromedp.Target) error {
		_, err := chromedp.Call(ctx, input.DispatchKeyEvent, input.DispatchKeyEventParams{Type: input.DispatchKeyEventTypeKeyDown, Key: "Enter", Text: "\r"})
		return err
	}))
}

func (b *browser) pressTimes(key string, count int) {
	b.Helper()
	for range count {
		b.Press(key)
	}
}

// replaceInLine replaces the character that has the given distance from the end of the cursor's line.
func (b *browser) replaceInLine(distance int, text string) {
	b.Helper()
	b.Press(kb.End)
	b.pressTimes(kb.ArrowLeft, distance)
	b.Press(kb.Backspace, text)
}

// pasteFromClipboard pastes text with its line ends, as a real clipboard does.
func (b *browser) pasteFromClipboard(text string) {
	b.Helper()
	chromium.Evaluate[bool](b.Tab, fmt.Sprintf(`(data => (data.setData('text/plain', %s),
		document.activeElement.dispatchEvent(new ClipboardEvent('paste', {clipboardData: data, bubbles: true, cancelable: true}))))(new DataTransfer())`,
		chromium.Quote(text)))
}

// readReview returns the new side of the diff in the review, with the lines that are collapsed.
func (b *browser) readReview() string {
	b.Helper()
	b.WaitUntil("the diff is shown", `document.querySelector('.review .cm-content')`)
	return chromium.Evaluate[string](b.Tab, `document.querySelector('.review .cm-content').cmTile.root.view.state.doc.toString().replaceAll('␍', '\r')`)
}

// confirmReview clicks a button of the review, and waits until the change is saved.
func (b *browser) confirmReview(label string) {
	b.Helper()
	b.Click(label)
	b.WaitUntil("the review has ended", `!document.querySelector('.review, .problem, .conflict') && !/tab=|screen=new/.test(location.hash)`)
}
