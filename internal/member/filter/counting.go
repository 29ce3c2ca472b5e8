package filter

import (
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/mvccpb"
	"go.etcd.io/etcd/server/v3/etcdserver/api/v3election/v3electionpb"
	"go.uber.org/zap"

	"github.com/quorate/quorate/internal/lib/load"
	"github.com/quorate/quorate/internal/member/filter/activity"
	"github.com/quorate/quorate/internal/member/filter/etcdrpc"
)

// SlowRequestMessage is logged for a read or a write of keys that etcd finds slow. etcd's own entries do not name the user.
// This one has no key, because more people can read a log.
const SlowRequestMessage = "a request was slow"

var readDuration, writeDuration = requestDuration.WithLabelValues("read"), requestDuration.WithLabelValues("write")

// RequestTime returns the total time that etcd has taken for reads and writes of keys.
func (f *Filter) RequestTime() time.Duration { return time.Duration(f.requestNanos.Load()) }

// countRequest adds what a request has cost to the recent load, once its result is known.
func (f *Filter) countRequest(r *request) {
	if r.method == load.Method {
		return
	}

	entry := activity.Entry{Client: r.client(), Figures: r.cost}
	if r.isAdmitted { // Other callers could put names below the prefix of a neighbour.
		entry.Prefix = findPrefix(r.message)
	}
	f.activity.Add(&entry)
}

func (r *request) client() activity.Client {
	return activity.Client{User: r.load.label, Address: r.caller.Conn.IP().Unmap()}
}

// countResponse counts what etcd has done for a unary call. response is nil if the call has failed.
func (r *request) countResponse(response any, duration time.Duration) {
	r.cost.ReadBytes = float64(sizeOfKeys(response))
	r.cost.Seconds = r.workTime(response, duration).Seconds()
	if _, isGranted := response.(*pb.LeaseGrantResponse); isGranted {
		r.cost.Leases = 1
	}
	r.load.countWork(&r.cost)
}

// countWork adds to the metrics what is known only from a response.
func (l *userLoad) countWork(cost *load.Figures) {
	l.seconds.Add(cost.Seconds)
	l.readBytes.Add(cost.ReadBytes)
	if cost.Leases > 0 {
		l.leases.Add(cost.Leases)
	}
}

// observeDuration records the latency of a read or a write of keys.
func (f *Filter) observeDuration(r *request, duration time.Duration) {
	switch r.message.(type) {
	case *pb.RangeRequest, *pb.PutRequest, *pb.DeleteRangeRequest, *pb.TxnRequest:
	default:
		return
	}

	f.requestNanos.Add(int64(duration))
	if r.proposal.bytes > 0 {
		writeDuration.Observe(duration.Seconds())
	} else {
		readDuration.Observe(duration.Seconds())
	}

	if duration > f.etcd.Cfg.WarningApplyDuration {
		f.etcd.Logger().Warn(SlowRequestMessage,
			zap.String("user", r.load.label), zap.Stringer("address", r.client().Address), zap.String("method", r.method),
			zap.Duration("took", duration), zap.Int64("read-bytes", int64(r.cost.ReadBytes)), zap.Int64("written-bytes", r.proposal.bytes))
	}
}

// countSent counts a message that a stream is about to send, and returns its bytes of keys and values.
func (s *stream) countSent(message any) int64 {
	entry := activity.Entry{Client: s.opening.client()}
	var readID int64

	switch m := message.(type) {
	case *pb.WatchResponse:
		readID, entry.Events = m.WatchId, float64(len(m.Events))
	case rangeChunk:
		entry.Seconds = time.Since(s.chunkRequestedAt).Seconds()
	}
	bytes := sizeOfKeys(message)
	if entry.ReadBytes = float64(bytes); entry.Figures == (load.Figures{}) {
		return 0
	}

	s.mu.Lock()
	if read, isOpen := s.reads[readID]; isOpen {
		entry.Prefix = activity.PrefixOf(read.keys)
	}
	s.mu.Unlock()

	s.opening.load.countWork(&entry.Figures)
	s.filter.activity.Add(&entry)
	return bytes
}

// rangeChunk is a message of a RangeStream. Only etcd 3.7 has the type.
type rangeChunk interface{ GetRangeResponse() *pb.RangeResponse }

// findPrefix returns a prefix of all keys that a request names, or nil if it names none.
func findPrefix(message any) (common []byte) {
	etcdrpc.Walk(message, func(part any) {
		var prefix []byte
		switch p := part.(type) {
		case keyRange:
			prefix = activity.PrefixOf(etcdrpc.KeyRange{Key: p.GetKey(), End: p.GetRangeEnd()})
		case interface{ GetKey() []byte }: // a put, or the release of a lock
			prefix = p.GetKey()
		case interface{ GetName() []byte }: // a lock or an election
			prefix = candidatesOf(p.GetName()).Key
		case *pb.WatchRequest:
			prefix = activity.PrefixOf(etcdrpc.KeyRange{Key: p.GetCreateRequest().GetKey(), End: p.GetCreateRequest().GetRangeEnd()})
		}

		switch {
		case prefix == nil:
		case common == nil:
			common = prefix
		default:
			common = activity.CommonPrefix(common, prefix)
		}
	})
	return common
}

// sizeOfKeys returns the bytes of the keys and values in a response.
func sizeOfKeys(response any) (bytes int64) {
	switch r := response.(type) {
	case *pb.RangeResponse:
		return sumSizes(r.GetKvs()...)
	case *pb.PutResponse:
		return sumSizes(r.GetPrevKv())
	case *pb.DeleteRangeResponse:
		return sumSizes(r.GetPrevKvs()...)
	case *pb.TxnResponse:
		for _, op := range r.GetResponses() {
			bytes += sizeOfKeys(op.GetResponseRange()) + sizeOfKeys(op.GetResponsePut()) + sizeOfKeys(op.GetResponseDeleteRange()) +
				sizeOfKeys(op.GetResponseTxn())
		}
	case *pb.WatchResponse:
		for _, event := range r.GetEvents() {
			bytes += sumSizes(event.Kv, event.PrevKv)
		}
	case *v3electionpb.LeaderResponse:
		return sumSizes(r.GetKv())
	case *pb.SnapshotResponse:
		return int64(len(r.GetBlob()))
	case rangeChunk:
		return sizeOfKeys(r.GetRangeResponse())
	}
	return bytes
}

func sumSizes(keys ...*mvccpb.KeyValue) (bytes int64) {
	for _, kv := range keys {
		if kv != nil {
			bytes += int64(len(kv.Key) + len(kv.Value))
		}
	}
	return bytes
}
