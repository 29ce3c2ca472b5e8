//go:build page

package page

import (
	"context"
	"fmt"
	"log/slog"
	"net"
	"path/filepath"
	"strings"
	"testing"

	clientv3 "go.etcd.io/etcd/client/v3"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/quorate/quorate/internal/explorer"
	"github.com/quorate/quorate/internal/explorer/keyspace"
	"github.com/quorate/quorate/test/chromium"
	"github.com/quorate/quorate/test/realetcd"
)

// browseNewCluster starts an empty cluster, an explorer that calls it "demo", and a browser. The explorer cannot connect
// to its second target, "asleep".
func browseNewCluster(t *testing.T, names ...string) (*fixture, *browser) {
	members := realetcd.StartCluster(t, names...)
	f := &fixture{TB: t, Client: newEtcdClient(t, members), members: members}
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	server := &explorer.LocalServer{Listener: listener, Log: slog.New(slog.DiscardHandler), Targets: []explorer.ResolvedTarget{
		{Target: explorer.Target{ID: "demo", Title: "demo"}, Connect: func(ctx context.Context) (*keyspace.Client, error) {
			return keyspace.Open(ctx, keyspace.Target{Endpoints: f.Endpoints()})
		}},
		{Target: explorer.Target{ID: "asleep", Title: "asleep"}, Connect: func(context.Context) (*keyspace.Client, error) {
			return nil, explorer.Errorf(explorer.CodeUnavailable, "asleep is hibernated.")
		}},
	}}
	url := server.URL()
	go func() { _ = server.Serve(t.Context()) }()
	b := &browser{chromium.Launch(t, url)}
	b.EmulateDisplay("light", viewportWidth, viewportHeight)
	t.Cleanup(func() {
		for _, message := range b.TakeConsoleErrors() {
			t.Error("console error: " + message)
		}
	})
	return f, b
}

// waitForTree waits until the tree has exactly these lines.
func (b *browser) waitForTree(lines string) {
	b.Helper()
	b.WaitUntil("the tree is current", `[...document.querySelectorAll('[role=treeitem]')].map(e => e.innerText.trim()).join(' ') === `+chromium.Quote(lines))
}

// waitForOutage waits until the page no longer claims to be live, and shows the cause in full.
func (b *browser) waitForOutage(cause string) {
	b.Helper()
	b.WaitForText("Not live")
	b.WaitUntil("the cause can be read", `[...document.querySelectorAll('[role=alert] p')].some(e =>
		e.innerText.includes(`+chromium.Quote(cause)+`) && e.scrollWidth <= e.clientWidth) && !document.querySelector('.active-member')`)
}

// TestDeadEtcd verifies that the page is live only while etcd serves, says why it is not, and recovers by itself.
func TestDeadEtcd(t *testing.T) {
	f, b := browseNewCluster(t, "a")
	f.put("before", "1")
	b.Navigate("demo?folder=")
	b.WaitForText("Live", "before")
	m := f.members[0]
	dir := filepath.Dir(m.Config().Dir)
	m.Close()
	b.waitForOutage("connection refused")
	b.Navigate("asleep?folder=")
	b.waitForOutage("asleep is hibernated")
	b.Navigate("demo?folder=")
	b.waitForOutage("connection refused")
	b.checkScreen("dead")
	m.Start(t, dir, "existing", "a="+m.PeerURL)
	b.WaitForText("Live")
	b.waitForTree("before")
	b.WaitUntil("the error is gone", `!document.querySelector('[role=alert]')`)
}

func TestLostQuorumIsNotLive(t *testing.T) {
	f, b := browseNewCluster(t, "a", "b")
	b.Navigate("demo?folder=")
	b.WaitForText("Live")
	f.members[0].Close()
	b.waitForOutage("has no leader")
}

func TestAuthenticationIsExplained(t *testing.T) {
	f, b := browseNewCluster(t, "a")
	realetcd.EnableAuthWithReader(t, f.Client, "reader", "mine/")
	b.Navigate("demo?folder=")
	b.waitForOutage("--etcd-user")
	b.checkScreen("authentication")
}

// TestOpenFoldersStayCurrent verifies that every line of the tree follows etcd, whichever folder is selected.
func TestOpenFoldersStayCurrent(t *testing.T) {
	f, b := browseNewCluster(t, "a")
	deletePrefix := func(prefix string) {
		if _, err := f.Delete(t.Context(), prefix, clientv3.WithPrefix()); err != nil {
			t.Fatal(err)
		}
	}
	for key := range strings.FieldsSeq("a/only/old b/closed/key b/key") {
		f.put(key, "1")
	}
	b.Navigate("demo?folder=a/")
	b.waitForTree("a/only/ old b/")
	b.Click("b/")
	b.waitForTree("a/only/ old b/ closed/ key")
	b.WaitForText("Live")
	f.put("a/only/new", "1")
	f.put("a/second", "1")
	f.put("c", "1")
	deletePrefix("a/only/old")
	deletePrefix("b/closed/")
	b.waitForTree("a/ only/ new second b/ key c")

	for i := range 300 { // These exceed a page of rows, and the rate limit of the watch.
		f.put(fmt.Sprintf("b/n%03d", i), "1")
	}
	b.WaitUntil("the last key can be reached", `(t => { t.scrollTop = t.scrollHeight; return t.innerText.includes('n299') })(document.getElementById('tree'))`)
	deletePrefix("b/n")
	deletePrefix("a/")
	b.waitForTree("b/ key c")
}

// TestUnknownFieldsAreNoted verifies the note on an object that a newer Kubernetes has stored.
func TestUnknownFieldsAreNoted(t *testing.T) {
	f, b := browseNewCluster(t, "a")
	body, err := newPod("web", "nginx").Marshal()
	if err != nil {
		t.Fatal(err)
	}
	const field99 = "\x9a\x06\x03new"
	f.put("/registry/pods/default/web", "k8s\x00"+wrapPod(t, append(body, field99...)))
	b.Navigate("demo?key=/registry/pods/default/web")
	b.WaitForText("does not know", "field 99", "# Incomplete", "kubectl edit pod web")
	b.WaitUntil("it is still YAML", `document.querySelector('.tabs a').innerText === 'YAML'`)
	b.checkScreen("unknown-field")
}

func wrapPod(t *testing.T, body []byte) string {
	envelope, err := (&runtime.Unknown{TypeMeta: runtime.TypeMeta{APIVersion: "v1", Kind: "Pod"}, Raw: body}).Marshal()
	if err != nil {
		t.Fatal(err)
	}
	return string(envelope)
}

// TestDownloadMatchesTab verifies that Download saves what the tab shows.
func TestDownloadMatchesTab(t *testing.T) {
	f, b := browseNewCluster(t, "a")
	f.put("pod", encodeProtobuf(t, newPod("web", "nginx")))
	f.put("custom", `{"apiVersion":"a/v1","kind":"B"}`)
	f.put("plain", `{"a":1}`)
	f.put("widget", "k8s\x00\n\x18\n\x0eexample.org/v1\x12\x06Widget\x12\x09\n\x05hello\x10\x07")
	for key, want := range map[string]string{
		"pod": `"pod.yaml" apiVersion: v1`, "pod&tab=hex": "\"pod.value\" k8s\x00", "custom": `"custom.value" {"apiVersion":"a/v1"`,
		"plain": `"plain.value" {"a":1}`, "widget": `"widget.txt" 1: "hello"`,
	} {
		b.Navigate("demo?key=" + key)
		b.WaitForText("Download")
		got := chromium.Evaluate[string](b.Tab,
			`fetch(document.querySelector('a[download]').href).then(async r => r.headers.get('Content-Disposition') + ' ' + await r.text())`)
		if !strings.Contains(got, want) {
			t.Errorf("%s: got %.80q, want %q", key, got, want)
		}
	}
}
