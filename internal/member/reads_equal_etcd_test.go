package member

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/mvccpb"
	clientv3 "go.etcd.io/etcd/client/v3"
	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"

	"github.com/quorate/quorate/internal/member/etcdline"
	"github.com/quorate/quorate/internal/member/filter"
	"github.com/quorate/quorate/internal/member/server"
	"github.com/quorate/quorate/test/realetcd"
	"github.com/quorate/quorate/test/tier"
)

const (
	catchUpEvents, continuedPages = "quorate_member_catch_up_events_total", "quorate_member_continued_pages_total"
	// streamWindow makes the member notice soon that a client does not read.
	streamWindow = 64 << 10
)

func withReads(reads filter.Reads) func(*server.Config) {
	return func(c *server.Config) { c.Reads = reads }
}

// TestReadsEqualEtcd gives a member and plain etcd the same random writes, compactions, lists and watches, and compares all answers.
// It does not run in parallel, because it reads the metrics of the process.
func TestReadsEqualEtcd(t *testing.T) {
	tier.Declare(t, 15*tier.Seconds)
	cases := []struct {
		name          string
		reads         filter.Reads
		seeds, rounds int
	}{
		{"tiny limits", filter.ReadsInTinySteps, 3, 8}, {"default limits", filter.ReadsByMember, 1, 8}, {"left to etcd", filter.ReadsByEtcd, 1, 2},
	}
	for _, c := range cases {
		for seed := range c.seeds {
			t.Run(fmt.Sprint(c.name, " seed ", seed), func(t *testing.T) {
				p := newSingleMember(t, withReads(c.reads))
				events, pages := p.readMetric(catchUpEvents), p.readMetric(continuedPages)
				twins := newTwins(t, p, uint64(seed))
				for range c.rounds {
					twins.runRound()
				}

				byMember := c.reads != filter.ReadsByEtcd
				events, pages = p.readMetric(catchUpEvents)-events, p.readMetric(continuedPages)-pages
				if (events > 0) != byMember || (pages > 0) != (byMember && etcdline.RangeWithoutCount != nil) {
					t.Errorf("the member itself has served %v events and %v pages", events, pages)
				}
			})
		}
	}
}

// twins are a member and plain etcd with the same history. Each pair has the member first.
type twins struct {
	t      *testing.T
	random *rand.Rand
	conns  [2]*grpc.ClientConn

	revision, compacted int64
	lists               []*pb.RangeRequest // the next page of each
	streams             [][2]*recordedStream
}

func newTwins(t *testing.T, p *pod, seed uint64) *twins {
	plain := realetcd.StartCluster(t, "plain")[0]
	conn, err := grpc.NewClient(strings.TrimPrefix(plain.ClientURL, "http://"), grpc.WithNoProxy(), grpc.WithTransportCredentials(insecure.NewCredentials()))
	must(t, err)
	t.Cleanup(func() { _ = conn.Close() })

	smallWindow := []grpc.DialOption{grpc.WithStaticStreamWindowSize(streamWindow)}
	member := newEtcdClient(t, clientv3.Config{TLS: p.cas.client.clientTLS("root"), DialOptions: smallWindow}, p)
	w := &twins{t: t, random: rand.New(rand.NewPCG(seed, 0)), conns: [2]*grpc.ClientConn{member.ActiveConnection(), conn}, revision: 1}
	for range 3 {
		pair := [2]*recordedStream{openRecordedStream(t, w.conns[0]), openRecordedStream(t, w.conns[1])}
		w.streams = append(w.streams, pair)
		w.watch(pair, &pb.WatchCreateRequest{Key: []byte("quiet")}) // etcd reports no progress on a stream without watches.
	}
	return w
}

// runRound acts at random while watches catch up, and then compares all events. It compacts only when no watch is behind, because
// the result of that race differs between two runs of etcd too.
func (w *twins) runRound() {
	for range 150 {
		pair := w.streams[w.random.IntN(len(w.streams))]
		switch choice := w.random.IntN(100); {
		case choice < 50:
			w.write(w.randomOperations())
		case choice < 80:
			w.readPage()
		case choice < 86:
			w.watch(pair, w.randomWatch())
		case choice < 97:
			pair[0].requestProgress()
		default:
			pair[0].togglePause()
		}
	}

	for range maxWatchAhead {
		w.write([]*pb.RequestOp{w.randomPut(w.randomKey())})
	}
	for _, pair := range w.streams {
		w.compareWatches(pair)
	}
	if w.random.IntN(2) == 0 {
		w.compact()
	}
}

// randomKey includes keys that end with a zero byte, like the start of a page.
func (w *twins) randomKey() []byte {
	return fmt.Appendf(nil, "%c/%d%s", 'a'+w.random.IntN(3), w.random.IntN(12), strings.Repeat("\x00", w.random.IntN(5)/4))
}

func (w *twins) randomRange() (key, end []byte) {
	switch folder := byte('a' + w.random.IntN(3)); w.random.IntN(5) {
	case 0:
		return []byte{0}, []byte{0}
	case 1:
		return w.randomKey(), []byte{0}
	case 2:
		return w.randomKey(), w.randomKey()
	default:
		return []byte{folder, '/'}, []byte{folder, '0'}
	}
}

func (w *twins) randomPut(key []byte) *pb.RequestOp {
	value := fmt.Append(nil, w.revision)
	if w.random.IntN(8) == 0 {
		value = slices.Repeat(value, streamWindow/4/len(value))
	}
	return &pb.RequestOp{Request: &pb.RequestOp_RequestPut{RequestPut: &pb.PutRequest{Key: key, Value: value}}}
}

func (w *twins) randomOperations() (operations []*pb.RequestOp) {
	if w.random.IntN(4) == 0 {
		deletion := &pb.DeleteRangeRequest{Key: w.randomKey()}
		if w.random.IntN(4) == 0 {
			deletion.RangeEnd = append(slices.Clone(deletion.Key[:2]), '2')
		}
		return []*pb.RequestOp{{Request: &pb.RequestOp_RequestDeleteRange{RequestDeleteRange: deletion}}}
	}

	isWritten := map[string]bool{}
	for range 1 + w.random.IntN(3) {
		if key := w.randomKey(); !isWritten[string(key)] {
			operations, isWritten[string(key)] = append(operations, w.randomPut(key)), true
		}
	}
	return operations
}

func (w *twins) write(operations []*pb.RequestOp) {
	var revisions [2]int64
	for i, conn := range w.conns {
		response, err := pb.NewKVClient(conn).Txn(w.t.Context(), &pb.TxnRequest{Success: operations})
		must(w.t, err)
		revisions[i] = response.Header.Revision
	}
	if w.revision = revisions[0]; revisions[0] != revisions[1] {
		w.t.Fatalf("the revisions are %v", revisions)
	}
}

func (w *twins) compact() {
	w.compacted += 1 + w.random.Int64N(w.revision-w.compacted)
	for _, conn := range w.conns {
		_, err := pb.NewKVClient(conn).Compact(w.t.Context(), &pb.CompactionRequest{Revision: w.compacted, Physical: true})
		must(w.t, err)
	}
}

// maxWatchAhead is how far in the future a watch or a list may start.
const maxWatchAhead = 3

// randomRevision prefers the edges of the history, and may be outside it.
func (w *twins) randomRevision() int64 {
	switch w.random.IntN(5) {
	case 0:
		return 0
	case 1:
		return w.compacted + w.random.Int64N(3) - 1
	case 2:
		return w.revision + w.random.Int64N(maxWatchAhead+2) - 1
	default:
		return 1 + w.random.Int64N(w.revision)
	}
}

func (w *twins) randomList() *pb.RangeRequest {
	read := &pb.RangeRequest{Limit: 1 + w.random.Int64N(4), KeysOnly: w.random.IntN(3) == 0, Serializable: w.random.IntN(3) == 0}
	read.Key, read.RangeEnd = w.randomRange()
	switch w.random.IntN(10) {
	case 0, 1:
		read.Revision = w.randomRevision()
	case 2:
		read.SortOrder = pb.RangeRequest_SortOrder(1 + w.random.IntN(2))
	case 3:
		read.SortTarget = pb.RangeRequest_VERSION // etcd sorts only what the limit has left.
	case 4:
		read.MinModRevision = w.revision / 2
	}
	return read
}

// readPage continues one of several lists, in each of the ways that clients do.
func (w *twins) readPage() {
	for len(w.lists) < 3 {
		w.lists = append(w.lists, w.randomList())
	}
	i := w.random.IntN(len(w.lists))
	read := w.lists[i]

	page, memberErr := pb.NewKVClient(w.conns[0]).Range(w.t.Context(), read)
	plainPage, plainErr := pb.NewKVClient(w.conns[1]).Range(w.t.Context(), read)
	if got, want := describePage(page, memberErr), describePage(plainPage, plainErr); got != want {
		w.t.Fatalf("the list %v has\n%s\nwant\n%s", read, got, want)
	}
	if !page.GetMore() || w.random.IntN(20) == 0 {
		w.lists = slices.Delete(w.lists, i, i+1)
		return
	}

	if read.Key = page.Kvs[len(page.Kvs)-1].Key; w.random.IntN(5) > 0 {
		read.Key = append(read.Key, 0)
	}
	switch w.random.IntN(12) {
	case 0:
		read.Revision = cmp.Or(read.Revision, page.Header.Revision)
	case 1:
		read.Revision = 0
	}
}

func describePage(page *pb.RangeResponse, err error) string {
	if err != nil {
		return err.Error()
	}

	text := fmt.Sprintf("revision %d, count %d, more %t, has a sender %t:", page.Header.Revision, page.Count, page.More, page.Header.MemberId != 0)
	for _, kv := range page.Kvs {
		text += " " + describeKey(kv)
	}
	return text
}

func describeKey(kv *mvccpb.KeyValue) string {
	if kv == nil {
		return "nothing"
	}
	return fmt.Sprintf("%q=%.8q(%d bytes, created %d, changed %d, version %d)", kv.Key, kv.Value, len(kv.Value), kv.CreateRevision, kv.ModRevision, kv.Version)
}

func (w *twins) randomWatch() *pb.WatchCreateRequest {
	create := &pb.WatchCreateRequest{Key: w.randomKey(), StartRevision: w.randomRevision(), PrevKv: w.random.IntN(2) == 0, Fragment: w.random.IntN(4) == 0}
	if w.random.IntN(4) > 0 {
		create.Key, create.RangeEnd = w.randomRange()
	}
	if kind := w.random.IntN(6); kind < 2 {
		create.Filters = []pb.WatchCreateRequest_FilterType{pb.WatchCreateRequest_FilterType(kind)}
	}
	return create
}

// watch returns once both have answered, so that a watch without a start revision has the same one on both.
func (w *twins) watch(pair [2]*recordedStream, create *pb.WatchCreateRequest) {
	if got, want := pair[0].create(create), pair[1].create(create); got != want {
		w.t.Fatalf("the watch %v gets %s, want %s", create, got, want)
	}
}

// compareWatches also cancels about half of the watches, except the first.
func (w *twins) compareWatches(pair [2]*recordedStream) {
	got, want := pair[0].awaitRevision(w.revision), pair[1].awaitRevision(w.revision)
	for id := range max(len(got), len(want)) {
		if !slices.Equal(got[id], want[id]) {
			same := 0
			for same < min(len(got[id]), len(want[id])) && got[id][same] == want[id][same] {
				same++
			}
			w.t.Fatalf("after %d equal events, watch %d has\n%.600q\nwant\n%.600q", same, id, got[id][same:], want[id][same:])
		}

		if id > 0 && w.random.IntN(2) == 0 {
			pair[0].cancel(int64(id))
			pair[1].cancel(int64(id))
		}
	}
}
