package filter

import (
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"

	"github.com/quorate/quorate/internal/lib/history"
	"github.com/quorate/quorate/internal/member/filter/etcdrpc"
)

// These are upper bounds for the work that a request causes. BenchmarkCountGet and BenchmarkRecordPut measure that of a small one.
const (
	maxWorkPerRequest = 100 * time.Microsecond
	maxWorkPerKey     = 2 * time.Microsecond
	maxWorkPerByte    = 10 * time.Nanosecond
)

// workTime returns the part of a request's duration that its size can explain. The rest is waiting: for the disk, a quorum, a lock or
// other requests. If that counted, the clients that suffer from a slow etcd would rank above the one that makes it slow.
func (r *request) workTime(response any, duration time.Duration) time.Duration {
	if r.hasWorkOfUnknownSize(response) {
		return duration
	}

	bytes := r.proposal.bytes + int64(r.cost.ReadBytes)
	return min(duration, maxWorkPerRequest+time.Duration(countKeys(response))*maxWorkPerKey+time.Duration(bytes)*maxWorkPerByte)
}

// hasWorkOfUnknownSize reports whether a request can read many keys without a trace in its response, which is nil after an error.
func (r *request) hasWorkOfUnknownSize(response any) bool {
	switch m := r.message.(type) {
	case *pb.RangeRequest:
		return r.method == history.Method || response == nil && len(m.RangeEnd) > 0
	case *pb.TxnRequest:
		comparesRange := false
		etcdrpc.Walk(m, func(part any) {
			comparison, _ := part.(*pb.Compare)
			comparesRange = comparesRange || len(comparison.GetRangeEnd()) > 0
		})
		return comparesRange
	case *pb.CompactionRequest, *pb.DefragmentRequest, *pb.HashRequest, *pb.HashKVRequest:
		return true
	default:
		return false
	}
}

// countKeys returns how many keys etcd has visited for a response. A range counts as a whole, also if only a page of it is returned.
func countKeys(response any) (keys int64) {
	switch r := response.(type) {
	case *pb.RangeResponse:
		return r.GetCount()
	case *pb.DeleteRangeResponse:
		return r.GetDeleted()
	case *pb.TxnResponse:
		for _, op := range r.GetResponses() {
			keys += 1 + countKeys(op.GetResponseRange()) + countKeys(op.GetResponseDeleteRange()) + countKeys(op.GetResponseTxn())
		}
	}
	return keys
}
