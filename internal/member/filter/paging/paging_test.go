package paging

import (
	"fmt"
	"testing"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/mvccpb"

	"github.com/quorate/quorate/internal/lib/records"
	"github.com/quorate/quorate/internal/member/filter/etcdrpc"
)

// creations is a database in which each revision up to stored creates a key.
type creations struct {
	compacted, stored int64
	valueBytes        int
}

func (db creations) Bounds() (compacted, current int64) { return db.compacted, db.stored }

func (db creations) VisitRecords(first, last int64, visit func(records.Record) bool) error {
	for revision := max(first, db.compacted); revision <= min(last, db.stored); revision++ {
		value, err := etcdrpc.Marshal(&mvccpb.KeyValue{Key: fmt.Append(nil, "k", revision), Version: 1, Value: make([]byte, db.valueBytes)})
		if err != nil || !visit(records.Record{Key: records.RevisionKey(revision), Value: value}) {
			return err
		}
	}
	return nil
}

func pageOf(lastKey string, count, revision int64) *pb.RangeResponse {
	return &pb.RangeResponse{Header: &pb.ResponseHeader{Revision: revision}, Kvs: []*mvccpb.KeyValue{{Key: []byte(lastKey)}}, Count: count, More: true}
}

func readFrom(key string, revision int64) *pb.RangeRequest {
	return &pb.RangeRequest{Key: []byte(key), RangeEnd: []byte("z"), Limit: 1, Revision: revision}
}

func TestCountFollowsOnlyACompleteHistory(t *testing.T) {
	const unknown = -1
	for name, tc := range map[string]struct {
		db             creations
		revision, want int64
	}{
		"the same revision":              {creations{stored: 10}, 10, 50},
		"later writes":                   {creations{stored: 20}, 20, 60},
		"an earlier revision":            {creations{stored: 10}, 9, unknown},
		"a compaction":                   {creations{compacted: 15, stored: 20}, 20, unknown},
		"a database before its snapshot": {creations{stored: 15}, 20, unknown},
		"more writes than keys":          {creations{stored: 1000}, 1000, unknown},
		"large writes":                   {creations{stored: 20, valueBytes: 1 << 20}, 20, unknown},
	} {
		got, isKnown := Cursor{count: 50, revision: 10}.Count(tc.db, readFrom("b", 0), pageOf("c", 0, tc.revision))
		if !isKnown {
			got = unknown
		}
		if got != tc.want {
			t.Errorf("%s: the count is %d, want %d", name, got, tc.want)
		}
	}
}

func TestPinnedListsKeepTheirOwnCursors(t *testing.T) {
	var cursors Cursors
	cursors.Remember(readFrom("a", 0), pageOf("b", 50, 10))
	cursors.Remember(readFrom("a", 0), pageOf("b", 70, 20))
	for revision, want := range map[int64]Cursor{10: {49, 10}, 20: {69, 20}, 0: {69, 20}} {
		if got, _ := cursors.Find(readFrom("b\x00", revision)); got != want {
			t.Errorf("at revision %d, the cursor is %+v, want %+v", revision, got, want)
		}
	}
}

func TestAbandonedListsAreForgotten(t *testing.T) {
	var cursors Cursors
	for i := range 3 * generationSize {
		cursors.Remember(readFrom("a", 0), pageOf(fmt.Sprint("b", i), 50, 10))
	}

	_, hasLast := cursors.Find(readFrom(fmt.Sprint("b", 3*generationSize-1), 0))
	if size := len(cursors.recent) + len(cursors.older); size > 2*generationSize || !hasLast {
		t.Errorf("there are %d cursors, and the last one is among them: %t", size, hasLast)
	}
}
