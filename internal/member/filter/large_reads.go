package filter

import (
	"cmp"

	"github.com/prometheus/client_golang/prometheus"
	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.uber.org/zap"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/quorate/quorate/internal/member/etcdline"
	"github.com/quorate/quorate/internal/member/filter/etcdrpc"
	"github.com/quorate/quorate/internal/member/filter/membudget"
)

// jsonCopies is by how much the JSON gateway multiplies the memory of a response: it receives, decodes and encodes it once more.
const jsonCopies = 3

// firstChunkKeys is the number of keys with which etcd begins a RangeStream. It adapts the later chunks to the size of the values.
const firstChunkKeys = 10

// minMeasuredKeys is how many keys measureLists reads at once, even if their values could take more than a quarter of the memory for responses.
const minMeasuredKeys = 4

// putBytes is etcd's count of the keys and values that this process has stored.
var putBytes = etcdline.FindMetric(prometheus.NewGauge(prometheus.GaugeOpts{
	Name: "etcd_debugging_mvcc_total_put_size_in_bytes", Help: "The total size of put kv pairs seen by this member.",
}))

// SetReadMemory sets how many bytes the responses in progress may take, after a change of the memory limit.
func (f *Filter) SetReadMemory(bytes int64) { f.readGate.SetCapacity(bytes) }

// returnsKeys reports whether the response to a method counts in the ReadGate until it is sent.
func returnsKeys(method string) bool {
	return method == etcdrpc.RangeMethod || method == etcdrpc.TxnMethod || method == etcdrpc.RangeStreamMethod
}

func (f *Filter) describeDatabase() membudget.Database {
	return membudget.Database{
		BytesInUse: f.etcd.Backend().SizeInUse(), PutBytes: int64(etcdline.ReadGauge(putBytes)), MaxValueBytes: int64(f.etcd.Cfg.MaxRequestBytes),
	}
}

// awaitReadMemory lets a list wait while the responses in progress take too much memory. etcd builds any number of them at once.
//
// Affects: etcd 3.5, 3.6 and 3.7.
// Tests: TestLargeReadsWait, TestSlowReaderBlocksNobody.
func (f *Filter) awaitReadMemory(r *request) (err error) {
	lists := r.findLists()
	if len(lists) == 0 {
		return nil
	}

	r.database = f.describeDatabase()
	estimate := r.weighResponse(f.estimateLists(r, lists))
	if estimate <= membudget.SmallReadBytes {
		return nil
	}
	if mayHoldUpOthers := estimate > f.readGate.Capacity()/16; mayHoldUpOthers {
		if err := f.linearizeEarly(r); err != nil {
			return err
		}
	}
	if r.reservation = f.readGate.TryReserve(estimate); r.reservation != nil {
		return nil
	}

	if bytes, isLight := f.measureLists(r, lists); isLight {
		estimate = min(estimate, bytes)
	}
	if estimate > membudget.SmallReadBytes {
		r.reservation, err = f.readGate.Reserve(r.ctx, estimate)
	}
	return err
}

// findLists returns the lists in a request that only reads.
func (r *request) findLists() (lists []*pb.RangeRequest) {
	if !returnsKeys(r.method) || r.proposal.bytes > 0 {
		return nil
	}

	etcdrpc.Walk(r.message, func(part any) {
		if read, ok := part.(*pb.RangeRequest); ok && membudget.IsList(read) {
			lists = append(lists, read)
		}
	})
	return lists
}

func (f *Filter) estimateLists(r *request, lists []*pb.RangeRequest) (bytes int64) {
	for _, read := range lists {
		bytes += f.readSizes.Estimate(read, r.database)
	}
	if r.method == etcdrpc.RangeStreamMethod {
		return min(bytes, firstChunkKeys*membudget.KeyCost(int(r.database.MaxValueBytes)))
	}
	return bytes
}

// measureLists finds out whether the lists of a request are light. The estimate of an unknown one is the whole database, also for the
// waiters of a lock. It stops reading as soon as they are not light, and reads for one request at a time.
func (f *Filter) measureLists(r *request, lists []*pb.RangeRequest) (bytes int64, isLight bool) {
	if f.measuring.Acquire(r.ctx, 1) != nil {
		return 0, false
	}
	defer f.measuring.Release(1)

	light := f.readGate.LightBytes()
	keysAtOnce := max(minMeasuredKeys, f.readGate.Capacity()/4/r.database.MaxValueBytes)
	for _, read := range lists {
		for size, err := range etcdline.RangeSizes(r.ctx, f.etcd, read, keysAtOnce, light/membudget.KeyCost(0)) {
			if bytes += r.weighResponse(membudget.KeyCost(size)); err != nil || bytes > light {
				return 0, false
			}
		}
	}
	return bytes, true
}

// linearizeEarly takes etcd's first step of a linearizable read, and leaves it the second, which is a serializable one. So a read
// holds no memory while it waits for a quorum.
func (f *Filter) linearizeEarly(r *request) error {
	isLinearizable := false
	etcdrpc.Walk(r.message, func(part any) {
		if read, ok := part.(*pb.RangeRequest); ok {
			isLinearizable, read.Serializable = isLinearizable || !read.Serializable, true
		}
	})
	if !isLinearizable {
		return nil
	}

	if err := f.etcd.LinearizableReadNotify(r.ctx); err != nil { // Clients know etcd's errors by their code and text.
		return cmp.Or(status.FromContextError(r.ctx.Err()).Err(), status.Error(codes.Unavailable, err.Error()))
	}
	return nil
}

func (r *request) weighResponse(bytes int64) int64 {
	if membudget.CallOf(r.ctx).IsJSON {
		return jsonCopies * bytes
	}
	return bytes
}

// holdResponse replaces the estimate of a request with the size of its response. That of a write counts too, although it never waits.
func (f *Filter) holdResponse(r *request, response any) {
	var bytes int64
	visitReads(r.message, response, func(read *pb.RangeRequest, result *pb.RangeResponse) {
		cost := membudget.ResponseCost(result)
		if bytes += cost; r.proposal.bytes == 0 && membudget.IsList(read) {
			f.readSizes.Remember(read, result, cost, r.database)
		}
	})

	f.readGate.HoldUntilSent(r.reservation, membudget.CallOf(r.ctx), r.weighResponse(bytes))
	r.reservation = nil
}

// holdChunk is holdResponse for a message of a RangeStream. gRPC may still have the previous one, which is only encoded by now.
func (s *stream) holdChunk(chunk *pb.RangeResponse) {
	bytes := s.opening.weighResponse(membudget.ResponseCost(chunk))
	s.filter.readGate.HoldUntilSent(s.firstChunk, s.call, bytes+s.lastChunkBytes/2)
	s.firstChunk, s.lastChunkBytes = nil, bytes
}

// visitReads visits a read, or those that etcd has performed for a transaction.
func visitReads(message, response any, visit func(*pb.RangeRequest, *pb.RangeResponse)) {
	switch result := response.(type) {
	case *pb.RangeResponse:
		visit(message.(*pb.RangeRequest), result)
	case *pb.TxnResponse:
		operations := etcdrpc.TakenBranch(message.(*pb.TxnRequest), result)
		for i, op := range result.GetResponses()[:min(len(result.GetResponses()), len(operations))] {
			if read := op.GetResponseRange(); read != nil {
				visit(operations[i].GetRequestRange(), read)
			} else if txn := op.GetResponseTxn(); txn != nil {
				visitReads(operations[i].GetRequestTxn(), txn, visit)
			}
		}
	}
}

// sweepReads ends the responses that hold up other reads.
func (f *Filter) sweepReads() {
	ended, waiting := f.readGate.EndStalled()
	if ended > 0 {
		f.etcd.Logger().Warn("closed the connections of clients that do not read their responses, because other reads wait for memory",
			zap.Int("responses", ended))
	}

	if waiting > 0 && f.hadWaitingReads {
		f.etcd.Logger().Warn("reads wait for memory; list fewer keys at once, or raise spec.podTemplate.resources.limits.memory", zap.Int("reads", waiting))
	}
	f.hadWaitingReads = waiting > 0
}
