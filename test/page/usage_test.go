//go:build page

package page

import (
	"context"
	"fmt"
	"maps"
	"net"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"
	clientv3 "go.etcd.io/etcd/client/v3"
	"k8s.io/apimachinery/pkg/util/wait"

	"github.com/quorate/quorate/internal/explorer"
	"github.com/quorate/quorate/internal/explorer/keyspace"
	"github.com/quorate/quorate/test/chromium"
	"github.com/quorate/quorate/test/realetcd"
)

// TestUsage compares the figures on the page with an independent count. It then ends scans in each possible way.
func TestUsage(t *testing.T) {
	members := realetcd.StartCluster(t, "demo-0")
	f := &fixture{TB: t, Client: newEtcdClient(t, members), members: members}
	f.populateUsage()
	var throttled atomic.Bool
	b := &browser{chromium.Launch(t, f.serveUsage(&throttled))}
	b.EmulateDisplay("light", viewportWidth, viewportHeight)
	b.WaitForText("Clusters")
	b.Navigate("demo")
	b.Click("Usage")
	b.WaitForText("Complete:")

	all, err := f.Get(t.Context(), "/registry/", clientv3.WithPrefix())
	if err != nil {
		t.Fatal(err)
	}
	assertSums := func(table string, rowOf func(kind, namespace string) string) {
		t.Helper()
		want := map[string][2]int64{}
		for _, kv := range all.Kvs {
			parts := strings.Split(string(kv.Key), "/")
			if row := rowOf(parts[2], parts[3]); row != "" {
				want[row] = [2]int64{want[row][0] + int64(len(kv.Key)+len(kv.Value)), want[row][1] + 1}
			}
		}
		if got := b.readFigures(table); !maps.Equal(got, want) {
			t.Errorf("%s: got %v, want %v", table, got, want)
		}
	}
	b.WaitForText(fmt.Sprintf("%d,%03d keys at revision %d", (all.Count+1)/1000, (all.Count+1)%1000, all.Header.Revision))
	assertSums("By prefix", func(kind, _ string) string { return kind + "/" })
	assertSums("Kubernetes objects by kind", func(kind, _ string) string { return kind })
	assertSums("Kubernetes objects by namespace", func(_, namespace string) string { return namespace })
	if got := b.readFigures("Largest keys")[largestKey]; got[0] != int64(len(largestKey)+largestValueBytes) {
		t.Errorf("the largest key has %v", got)
	}
	if got := b.readFigures("Most rewritten keys"); len(got) != 1 || got[rewrittenKey][1] != 40 {
		t.Errorf("the most rewritten keys are %v", got)
	}
	backend := members[0].Server.Backend()
	free := chromium.Evaluate[int64](b.Tab, `+document.querySelector('[aria-label="Database files"] td:last-child data').value`)
	if want := backend.Size() - backend.SizeInUse(); free != want || free < 1<<20 {
		t.Errorf("defragmentation would free %d bytes, want %d", free, want)
	}
	const podsTile = `document.querySelector('.level-1[title^="pods/"]')`
	b.WaitUntil("the area of a tile is its share", `(area => Math.abs(100 * area(`+podsTile+`) / area(document.querySelector('.treemap')) -
		parseFloat(document.querySelector('[aria-label="By prefix"] .share').innerText)) < 1)(e => e?.clientWidth * e?.clientHeight)`)
	b.checkScreen("usage")
	b.saveDocsScreenshot("explorer-usage")
	b.EmulateDisplay("light", viewportWidth, 2000)
	b.SaveScreenshot("usage-whole")
	b.EmulateDisplay("light", viewportWidth, viewportHeight)

	// A folder, and the way back from a key, show the same scan.
	f.put("/registry/pods/shop/later", "")
	corner := chromium.Evaluate[struct{ X, Y float64 }](b.Tab, podsTile+".getBoundingClientRect().toJSON()")
	b.Do(chromedp.MouseClickXY(corner.X+10, corner.Y+10))
	b.WaitForText("describe the whole scan")
	b.Click(rewrittenKey)
	b.WaitForText("renewed")
	chromium.Evaluate[bool](b.Tab, "(history.back(), true)")
	b.WaitForText("describe the whole scan")
	assertSums("By prefix", func(kind, namespace string) string { return map[string]string{"pods": namespace + "/"}[kind] })
	b.Click("Usage")
	b.WaitUntil("all kinds are shown", podsTile)
	chromium.Evaluate[bool](b.Tab, "(document.querySelector('.usage select').focus(), true)")
	b.Press(kb.ArrowDown)
	b.WaitUntil("events have the most keys", `document.querySelector('.tile').title.startsWith('events/')`)

	startSlowScan := func() {
		throttled.Store(true)
		b.Click("Scan")
		b.WaitForText("Scanning:")
		b.WaitUntil("a partial treemap is shown", `document.querySelector('.tile') && document.querySelector('progress').position < 1`)
	}
	for range 3 { // Only two scans may run at once, so Stop must also end the scan in the server.
		startSlowScan()
		b.Click("Stop")
		b.WaitForText("Incomplete:")
	}
	startSlowScan()
	if _, err := f.Compact(t.Context(), f.put("compact_rev_key", "")); err != nil {
		t.Fatal(err)
	}
	throttled.Store(false)
	b.WaitForText("Incomplete:", "during the scan", "Nothing was written")
	b.checkScreen("usage-compacted")
	b.Navigate("demo?screen=usage&folder=none/")
	b.WaitForText("There are no keys with this prefix")

	b.Navigate("team?screen=usage")
	b.WaitForText("Not allowed", "Scan a prefix that the user can read")
	chromium.Evaluate[bool](b.Tab, "(document.querySelector('.usage input').focus(), true)")
	b.Press("mine/", kb.Enter)
	b.WaitForText("Complete:", "in 2 keys below mine/")
	for _, message := range b.TakeConsoleErrors() {
		t.Error("console error: " + message)
	}
}

// readFigures returns the first two exact numbers of each row of a table.
func (b *browser) readFigures(table string) map[string][2]int64 {
	b.Helper()
	return chromium.Evaluate[map[string][2]int64](b.Tab, `Object.fromEntries([...document.querySelectorAll('[aria-label="`+table+`"] tbody tr')]
		.map(row => [row.cells[0].innerText, [...row.querySelectorAll('data')].slice(0, 2).map(e => +e.value)]))`)
}

const (
	largestKey        = "/registry/secrets/monitoring/sh.helm.release.v1.prometheus.v7"
	largestValueBytes = 900_000
	rewrittenKey      = "/registry/leases/kube-system/kube-scheduler"
)

// populateUsage writes keys like those of Kubernetes, and leaves free pages in the database.
func (f *fixture) populateUsage() {
	must := func(_ any, err error) {
		if err != nil {
			f.Fatal(err)
		}
	}
	for kind, size := range map[string]struct{ keys, bytes int }{
		"configmaps": {40, 5000}, "deployments": {50, 3000}, "events": {1500, 500}, "leases": {20, 400},
		"pods": {400, 4000}, "replicasets": {200, 2500}, "secrets": {50, 4000}, "serviceaccounts": {150, 300},
	} {
		for rank, namespace := range []string{"shop", "monitoring", "kube-system", "payments", "ingress", "default"} {
			var puts []clientv3.Op
			for i := range size.keys / (1 + (rank+len(kind))%6) {
				puts = append(puts, clientv3.OpPut(fmt.Sprintf("/registry/%s/%s/web-%d", kind, namespace, i), strings.Repeat("x", size.bytes+i%97)))
			}
			for chunk := range slices.Chunk(puts, 100) {
				must(f.Txn(f.Context()).Then(chunk...).Commit())
			}
		}
	}
	f.put(largestKey, strings.Repeat("x", largestValueBytes))
	for range 40 {
		f.put(rewrittenKey, strings.Repeat("renewed\n", 8000))
	}
	must(f.Compact(f.Context(), f.put("compact_rev_key", ""), clientv3.WithCompactPhysical()))
	f.awaitStorageVersion()
	for range 3 { // Pages become free in a later transaction.
		f.members[0].Server.Backend().ForceCommit()
		must(f.Grant(f.Context(), 3600))
	}
	f.members[0].Server.Backend().ForceCommit()
}

// awaitStorageVersion waits for a write that etcd makes by itself some seconds after its start, and that changes the free space.
func (f *fixture) awaitStorageVersion() {
	isWritten := func(context.Context) (bool, error) { return f.members[0].Server.StorageVersion() != nil, nil }
	if err := wait.PollUntilContextTimeout(f.Context(), 10*time.Millisecond, time.Minute, true, isWritten); err != nil {
		f.Fatal(err)
	}
}

// serveUsage runs an explorer for the targets "demo" and "team", and returns its link.
func (f *fixture) serveUsage(throttled *atomic.Bool) string {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		f.Fatal(err)
	}
	team := realetcd.StartCluster(f, "team")[0].ClientURL
	f.populateTeam(team)
	server := &explorer.LocalServer{Listener: listener}
	for id, target := range map[string]keyspace.Target{
		"team": {Endpoints: []string{team}, Username: "reader", Password: realetcd.Password},
		"demo": {Endpoints: f.Endpoints(), Dial: func(ctx context.Context, address string) (net.Conn, error) {
			conn, err := (&net.Dialer{}).DialContext(ctx, "tcp", address)
			return throttledConn{conn, throttled}, err
		}},
	} {
		server.Targets = append(server.Targets, explorer.ResolvedTarget{
			Target:  explorer.Target{ID: id, Title: id},
			Connect: func(ctx context.Context) (*keyspace.Client, error) { return keyspace.Open(ctx, target) },
		})
	}
	go func() { _ = server.Serve(f.Context()) }()
	return server.URL()
}

// throttledConn receives 1 MB per second while throttled is true.
type throttledConn struct {
	net.Conn
	throttled *atomic.Bool
}

func (c throttledConn) Read(p []byte) (int, error) {
	n, err := c.Conn.Read(p)
	if c.throttled.Load() {
		time.Sleep(time.Duration(n) * time.Microsecond)
	}
	return n, err
}
