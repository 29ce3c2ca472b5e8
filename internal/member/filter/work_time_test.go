package filter

import (
	"testing"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/mvccpb"
	"go.etcd.io/etcd/server/v3/etcdserver/api/v3lock/v3lockpb"
)

// TestWaitingIsNoWork verifies what counts of requests that all take 100 ms, as they do in an overloaded etcd.
func TestWaitingIsNoWork(t *testing.T) {
	const duration = 100 * time.Millisecond
	list := &pb.RangeRequest{Key: []byte("/a/"), RangeEnd: []byte("/a0")}

	for name, c := range map[string]struct {
		message, response any
		isWork            bool
	}{
		"a put":              {&pb.PutRequest{Key: []byte("k"), Value: make([]byte, 1<<10)}, &pb.PutResponse{}, false},
		"a get that fails":   {&pb.RangeRequest{Key: []byte("k")}, nil, false},
		"a lock":             {&v3lockpb.LockRequest{}, &v3lockpb.LockResponse{}, false},
		"a short list":       {list, &pb.RangeResponse{Count: 10}, false},
		"a list of 10 MB":    {list, &pb.RangeResponse{Count: 1, Kvs: []*mvccpb.KeyValue{{Value: make([]byte, 10e6)}}}, true},
		"a count of many":    {list, &pb.RangeResponse{Count: 100_000}, true},
		"a list that fails":  {list, nil, true},
		"a range comparison": {&pb.TxnRequest{Compare: []*pb.Compare{{Key: list.Key, RangeEnd: list.RangeEnd}}}, &pb.TxnResponse{}, true},
	} {
		r := &request{message: c.message, proposal: describeProposal(c.message)}
		r.cost.ReadBytes = float64(sizeOfKeys(c.response))
		if got := r.workTime(c.response, duration); c.isWork && got != duration || !c.isWork && got > duration/100 {
			t.Errorf("%s counts as %v", name, got)
		}
	}
}
