package keyspace

import (
	"errors"
	"testing"

	"go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/quorate/quorate/internal/lib/etcd"
)

// TestFence verifies that every member of a fenced cluster rejects writes and serves reads, and that Unfence keeps
// etcd's own alarms.
func TestFence(t *testing.T) {
	t.Parallel()
	c, _, _ := startCluster(t, "a", "b", "c")
	checkFencing(t, c)
	corruptAlarm := &etcdserverpb.AlarmRequest{Action: etcdserverpb.AlarmRequest_ACTIVATE, MemberID: 7, Alarm: etcdserverpb.AlarmType_CORRUPT}
	if _, err := etcdserverpb.NewMaintenanceClient(c.clusterClient.ActiveConnection()).Alarm(t.Context(), corruptAlarm); err != nil {
		t.Fatal(err)
	}
	must(t, c.Unfence(t.Context(), etcd.FenceOf("a")))
	if alarms, err := c.Alarms(t.Context()); err != nil || len(alarms) != 1 || isFence(alarms[0]) {
		t.Errorf("the alarms are %v, %v", alarms, err)
	}
}

func isFence(a Alarm) bool {
	return a.Fence() != 0
}

func checkFencing(t *testing.T, c *Client) {
	t.Helper()
	checkWrites := func(want error) {
		t.Helper()
		for _, m := range c.members {
			_, err := m.Put(t.Context(), "key", "value")
			if !errors.Is(err, want) {
				t.Errorf("write to %s: got %v, want %v", m.endpoint, err, want)
			}
			if _, err := m.Get(t.Context(), "key", clientv3.WithSerializable()); err != nil {
				t.Errorf("read from %s: %v", m.endpoint, err)
			}
		}
	}
	checkWrites(nil)
	ownFence, otherFence := etcd.FenceOf("own"), etcd.FenceOf("other")
	for range 2 { // Fence is idempotent, because a caller retries after a lost response.
		must(t, c.Fence(t.Context(), ownFence))
	}
	checkWrites(rpctypes.ErrCorrupt)
	if alarms, err := c.Alarms(t.Context()); err != nil || len(alarms) != 1 || !isFence(alarms[0]) {
		t.Errorf("the alarms are %v, %v", alarms, err)
	}
	must(t, c.Unfence(t.Context(), otherFence))
	checkWrites(rpctypes.ErrCorrupt) // Removing another import's fence must not remove this one.
	must(t, c.Unfence(t.Context(), ownFence))
	checkWrites(nil)
}
