package main

import (
	"testing"

	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/quorate/quorate/test/load/sample"
	"github.com/quorate/quorate/test/realetcd"
)

// TestDemoLeavesSampleKeys runs the demo's commands, and the last one again after an edit.
func TestDemoLeavesSampleKeys(t *testing.T) {
	ctx, cluster := t.Context(), target{endpoints: realetcd.StartCluster(t, "a")[0].ClientURL}
	must := func(_ any, err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	load := func(args ...string) error { return run(ctx, args, cluster, target{}, workload{}) }
	c, err := cluster.connect()
	must(c, err)
	defer func() { _ = c.Close() }()
	go func() {
		<-c.Watch(ctx, "audit/", clientv3.WithPrefix(), clientv3.WithRev(1))
		_, _ = c.Put(ctx, "audit/stop", "")
	}()
	must(nil, load("lose-orders", "/demo/orders/"))
	must(nil, load("audit", "audit/"))
	if load("finish-demo", "/demo/") == nil {
		t.Error("the missing orders were not noticed")
	}
	must(c.Txn(ctx).Then(sample.Orders("/demo/orders/")...).Commit())
	must(nil, load("finish-demo", "/demo/"))
	edit, err := c.Put(ctx, "/demo/flags/new-checkout", "edited")
	must(edit, err)
	must(nil, load("finish-demo", "/demo/"))
	all, err := c.Get(ctx, "", clientv3.WithPrefix())
	must(all, err)
	if all.Count != 55 || all.Header.Revision != edit.Header.Revision {
		t.Errorf("got %d keys at revision %d, want 55 at %d", all.Count, all.Header.Revision, edit.Header.Revision)
	}
}
