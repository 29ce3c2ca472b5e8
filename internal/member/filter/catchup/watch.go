package catchup

import (
	"slices"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/mvccpb"

	"github.com/quorate/quorate/internal/member/etcdline"
	"github.com/quorate/quorate/internal/member/filter/etcdrpc"
)

// watch is one watch of a stream. The stream's lock guards the fields from header on.
type watch struct {
	keys                          etcdrpc.KeyRange
	skipsPuts, skipsDeletions     bool
	wantsPrevious, wantsFragments bool

	// id and createdAt come from etcd's answer. etcd sends, and counts, the events after the revision createdAt.
	id, createdAt int64

	// header is the latest that etcd has sent for this watch.
	header *pb.ResponseHeader
	// next is the first revision that is neither sent nor queued.
	next int64
	// missed is the last revision that must come from the history, if it is not below next.
	missed int64
	// hasEnded is true once the watch is canceled, or its position is compacted.
	hasEnded bool
	// queued is its last message in the queue, or nil.
	queued *message
}

// takeOver returns the watch that a client asks for, and removes from the request what the stream does in place of etcd.
func takeOver(create *pb.WatchCreateRequest, db Database) *watch {
	w := &watch{
		keys:           etcdrpc.KeyRange{Key: create.Key, End: create.RangeEnd},
		skipsPuts:      slices.Contains(create.Filters, pb.WatchCreateRequest_NOPUT),
		skipsDeletions: slices.Contains(create.Filters, pb.WatchCreateRequest_NODELETE),
		wantsPrevious:  create.PrevKv, wantsFragments: create.Fragment, next: 1,
	}
	if len(w.keys.Key) == 0 {
		w.keys.Key = []byte{0} // as in etcd
	}
	create.PrevKv, create.Fragment = false, false

	if create.StartRevision > 0 {
		if _, current := db.Bounds(); create.StartRevision <= current {
			w.next, w.missed, create.StartRevision = create.StartRevision, current, 0
		}
	}
	return w
}

func (w *watch) isBehind() bool { return w.next <= w.missed }

// admitsProgress reports whether the watch may be told that it has all events up to a revision, after those in the queue.
func (w *watch) admitsProgress(revision int64) bool {
	return !w.isBehind() && !w.hasEnded && revision >= w.next-1
}

func (w *watch) skips(isDeletion bool) bool {
	return isDeletion && w.skipsDeletions || !isDeletion && w.skipsPuts
}

// newResponse returns a response without events. Its header says up to which revision the watch has all events.
func newResponse(w *watch, like *pb.ResponseHeader, revision int64) *pb.WatchResponse {
	return &pb.WatchResponse{
		WatchId: w.id, Header: &pb.ResponseHeader{ClusterId: like.ClusterId, MemberId: like.MemberId, RaftTerm: like.RaftTerm, Revision: revision},
	}
}

func hasPrevious(event *mvccpb.Event) bool {
	return event.Type == etcdline.DeleteEvent || event.Kv.CreateRevision != event.Kv.ModRevision
}

// eventOverhead is about what an event takes in memory besides its keys and values.
const eventOverhead = 128

func weigh(event *mvccpb.Event) int {
	bytes := eventOverhead + len(event.Kv.Key) + len(event.Kv.Value)
	if event.PrevKv != nil {
		bytes += len(event.PrevKv.Key) + len(event.PrevKv.Value)
	}
	return bytes
}
