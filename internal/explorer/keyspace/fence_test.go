package keyspace

import (
	"errors"
	"testing"

	"go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	clientv3 "go.etcd.io/etcd/client/v3"
)

// Behind the fence every member refuses writes and answers reads. An alarm that etcd has raised itself outlasts it.
func TestFence(t *testing.T) {
	t.Parallel()
	c, _, _ := opened(t, "a", "b", "c")
	fenced(t, c)
	damaged := &etcdserverpb.AlarmRequest{Action: etcdserverpb.AlarmRequest_ACTIVATE, MemberID: 7, Alarm: etcdserverpb.AlarmType_CORRUPT}
	if _, err := etcdserverpb.NewMaintenanceClient(c.whole.ActiveConnection()).Alarm(t.Context(), damaged); err != nil {
		t.Fatal(err)
	}
	must(t, c.Unfence(t.Context(), NewFence()))
	if alarms, err := c.Alarms(t.Context()); err != nil || len(alarms) != 1 || isFence(alarms[0]) {
		t.Errorf("the alarms are %v, %v", alarms, err)
	}
}

func isFence(a Alarm) bool {
	_, is := a.Fence()
	return is
}

func fenced(t *testing.T, c *Client) {
	t.Helper()
	puts := func(want error) {
		t.Helper()
		for _, m := range c.members {
			_, err := m.Put(t.Context(), "key", "value")
			if !errors.Is(err, want) {
				t.Errorf("%s says %v to a write, and not %v", m.endpoint, err, want)
			}
			if _, err := m.Get(t.Context(), "key", clientv3.WithSerializable()); err != nil {
				t.Errorf("%s says %v to a read", m.endpoint, err)
			}
		}
	}
	puts(nil)
	mine, theirs := NewFence(), Fence(fences<<8)
	if mine == theirs {
		theirs++
	}
	for range 2 { // whoever was not told that it stands does it again
		must(t, c.Fence(t.Context(), mine))
	}
	puts(rpctypes.ErrCorrupt)
	if alarms, err := c.Alarms(t.Context()); err != nil || len(alarms) != 1 || !isFence(alarms[0]) {
		t.Errorf("the alarms are %v, %v", alarms, err)
	}
	must(t, c.Unfence(t.Context(), theirs))
	puts(rpctypes.ErrCorrupt) // another import's end does not end this one's
	must(t, c.Unfence(t.Context(), mine))
	puts(nil)
}
