package main

import (
	"maps"
	"slices"
	"testing"

	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/quorate/quorate/test/realetcd"
)

func TestAuditCountsLostWrites(t *testing.T) {
	ctx, cluster := t.Context(), target{endpoints: realetcd.StartCluster(t, "a")[0].ClientURL}
	c, err := cluster.connect()
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = c.Close() }()
	go func() {
		<-c.Watch(ctx, "p/000010", clientv3.WithFromKey(), clientv3.WithRev(1))
		_, _ = c.Put(ctx, "p/stop", "")
	}()
	written, _, err := writeUntilStopped(ctx, c, "p/")
	if err != nil || len(written) < 2 {
		t.Fatalf("wrote %v: %v", written, err)
	}
	keys := slices.Sorted(maps.Keys(written))
	for want, damage := range []clientv3.Op{clientv3.OpGet(keys[0]), clientv3.OpDelete(keys[0]), clientv3.OpPut(keys[1], "changed")} {
		if _, err := c.Do(ctx, damage); err != nil {
			t.Fatal(err)
		}
		if lost, err := countLost(ctx, cluster, c, "p/", written); lost != want || err != nil {
			t.Errorf("got %d lost writes and %v, want %d", lost, err, want)
		}
	}
}
