package filter

import (
	"context"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/server/v3/etcdserver"
	"go.etcd.io/etcd/server/v3/etcdserver/api/v3election/v3electionpb"
)

func TestDescribeProposal(t *testing.T) {
	medium, huge := make([]byte, 8<<10), make([]byte, 1<<20)
	txn := func(ops ...*pb.RequestOp) *pb.TxnRequest { return &pb.TxnRequest{Failure: ops} }
	nest := func(op *pb.RequestOp) *pb.RequestOp {
		return &pb.RequestOp{Request: &pb.RequestOp_RequestTxn{RequestTxn: txn(op)}}
	}
	put := &pb.RequestOp{Request: &pb.RequestOp_RequestPut{RequestPut: &pb.PutRequest{Value: medium[:3<<10]}}}
	get := &pb.RequestOp{Request: &pb.RequestOp_RequestRange{RequestRange: &pb.RangeRequest{Key: huge}}}
	del := &pb.RequestOp{Request: &pb.RequestOp_RequestDeleteRange{RequestDeleteRange: &pb.DeleteRangeRequest{Key: medium}}}
	for name, c := range map[string]struct {
		request          any
		large, storesKey bool
	}{
		"medium put":                       {&pb.PutRequest{Value: medium}, true, true},
		"transaction with a small put":     {txn(put), false, true},
		"nested small puts add up":         {txn(nest(put), nest(put)), true, true},
		"read-only transaction":            {txn(get), false, false},
		"nested read, which etcd proposes": {txn(nest(get)), true, false},
		"transaction of deletes":           {txn(del, del), false, false},
		"delete with a huge key":           {&pb.DeleteRangeRequest{Key: huge}, true, false},
		"campaign":                         {&v3electionpb.CampaignRequest{Value: medium}, true, true},
	} {
		if p := describeProposal(c.request); p.isLarge() != c.large || p.storesKey != c.storesKey {
			t.Errorf("%s: %+v, want large=%t and storesKey=%t", name, p, c.large, c.storesKey)
		}
	}
}

// TestLargeWritesInFlight verifies that clients cannot escape the limit by giving up, and do not exhaust it for good.
func TestLargeWritesInFlight(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := New(&etcdserver.EtcdServer{}, Config{Member: healthyMember{}})
		var proposed atomic.Int32
		for range 20 {
			go func() {
				ctx, giveUp := context.WithCancel(t.Context())
				r := &request{ctx: ctx, proposal: proposal{bytes: 1e6}}
				defer r.finish()
				defer giveUp()
				if f.awaitLogMemory(r) == nil {
					r.startExpiry()
					proposed.Add(1)
				}
			}()
		}
		for _, want := range []int32{8, 16, 20} {
			synctest.Wait()
			if got := proposed.Load(); got != want {
				t.Errorf("%d writes were proposed, want %d", got, want)
			}
			time.Sleep(maxInFlightTime)
		}
	})
}
