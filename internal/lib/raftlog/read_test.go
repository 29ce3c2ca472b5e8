package raftlog

import (
	"bytes"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/server/v3/storage/wal"
	"go.etcd.io/etcd/server/v3/storage/wal/walpb"
	"go.etcd.io/raft/v3/raftpb"
	"go.uber.org/zap"
	"google.golang.org/protobuf/proto"
)

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func encode(m proto.Message) []byte {
	encoded, _ := proto.Marshal(m)
	return encoded
}

// testLog is a log that etcd's own code writes.
type testLog struct {
	*wal.WAL
	t   *testing.T
	dir string
}

func newLog(t *testing.T, segmentBytes int64) testLog {
	wal.SegmentSizeBytes = segmentBytes
	dir := filepath.Join(t.TempDir(), "wal")
	w, err := wal.Create(zap.NewNop(), dir, encode(&pb.Metadata{NodeID: new(uint64(0xa1)), ClusterID: new(uint64(0xc1))}))
	must(t, err)
	t.Cleanup(func() { _ = w.Close() })
	return testLog{w, t, dir}
}

// save writes the entries first to last, each a put of the key TERM/INDEX, and then a hard state.
func (l testLog) save(term, first, last, commit uint64) {
	var entries []*raftpb.Entry
	for i := first; i <= last; i++ {
		put := &pb.PutRequest{Key: fmt.Appendf(nil, "%d/%d", term, i), Value: bytes.Repeat([]byte("v"), 1100)}
		entries = append(entries, &raftpb.Entry{Term: &term, Index: new(i), Data: encode(&pb.InternalRaftRequest{Put: put})})
	}
	must(l.t, l.Save(&raftpb.HardState{Term: &term, Commit: &commit}, entries))
}

// expect compares a page with a list of keys. "?" marks an uncommitted entry, and "!" an unknown one.
func (l testLog) expect(q Query, want string, applied ...Position) Page {
	l.t.Helper()
	applied = append(applied, Position{}, Position{})
	page, err := Read(l.t.Context(), l.dir, q, func() (p Position) { p, applied = applied[0], applied[1:]; return p })
	must(l.t, err)
	var got []string
	for _, e := range page.Entries {
		got = append(got, string(e.Operations[0].Key)+map[State]string{Uncommitted: "?", Unknown: "!"}[e.State])
	}
	if page.Older != 0 {
		got = append(got, fmt.Sprint("<", page.Older))
	}
	if strings.Join(got, " ") != want {
		l.t.Errorf("%+v: got %q, want %q", q, got, want)
	}
	return page
}

// TestCommitted runs one history in a single segment, and with a new segment after each write.
func TestCommitted(t *testing.T) {
	for _, segmentBytes := range []int64{1 << 20, 1} {
		l := newLog(t, segmentBytes)
		l.save(1, 1, 4, 1)
		l.expect(Query{}, "1/4? 1/3? 1/2? 1/1")
		l.expect(Query{}, "1/4? 1/3 1/2 1/1", Position{3, 1}, Position{3, 1})
		l.expect(Query{}, "1/4? 1/3? 1/2? 1/1", Position{3, 2}, Position{3, 2}) // applied, but not written yet
		l.expect(Query{}, "1/4? 1/3? 1/2? 1/1", Position{3, 1}, Position{3, 2}) // read between index and term

		l.save(2, 3, 3, 3)
		l.expect(Query{}, "2/3 1/2 1/1")
		l.expect(Query{Index: 4}, "")
		l.expect(Query{Index: 2}, "1/2")
		l.expect(Query{Prefix: "1/"}, "1/2 1/1")
		l.expect(Query{Limit: 1}, "2/3 <3")
		l.expect(Query{Limit: 2, Before: 3}, "1/2 1/1")

		l.save(2, 4, 5, 4)
		for _, index := range []uint64{4, 90} { // the member's own snapshot, then one from the leader
			must(t, l.SaveSnapshot(&walpb.Snapshot{Index: &index, Term: new(uint64(2)), ConfState: &raftpb.ConfState{}}))
		}
		l.save(3, 91, 91, 91)
		if got := l.expect(Query{}, "3/91 2/5! 2/4 2/3 1/2 1/1").Summary; got != (Summary{ClusterID: 0xc1, MemberID: 0xa1, Term: 3, LastIndex: 91, CommitIndex: 91}) {
			t.Errorf("got %+v", got)
		}
	}
}

func TestLongOverwrittenTail(t *testing.T) {
	l := newLog(t, 16<<20)
	l.save(1, 1, 5000, 2)
	l.expect(Query{Limit: 2}, "1/5000? 1/4999? <4999")
	l.save(2, 3, 3, 3)
	l.expect(Query{}, "2/3 <3")
	l.expect(Query{Before: 3}, "1/2 1/1")
}

func TestDamage(t *testing.T) {
	for name, test := range map[string]struct {
		damage                 func(file []byte, lastKey int) []byte
		want, torn, corruption string
	}{
		"cut":            {func(b []byte, i int) []byte { return b[:i] }, "1/2? 1/1", "is incomplete", ""},
		"missing sector": {func(b []byte, i int) []byte { clear(b[i:]); return b }, "1/2? 1/1", "is incomplete", ""},
		"flipped bit":    {func(b []byte, i int) []byte { b[i] ^= 1; return b }, "1/2! 1/1", "", "wrong checksum"},
		"other format":   {func([]byte, int) []byte { return []byte("age-encryption.org/v1") }, "", "", "does not start like"},
		"empty":          {func([]byte, int) []byte { return nil }, "", "", "does not start like"},
	} {
		t.Run(name, func(t *testing.T) {
			l := newLog(t, 1<<20)
			l.save(1, 1, 2, 1)
			l.save(1, 3, 3, 3)
			files, err := listSegments(l.dir)
			must(t, err)
			content, err := os.ReadFile(files[0].path)
			must(t, err)
			must(t, os.WriteFile(files[0].path, test.damage(content, bytes.Index(content, []byte("1/3"))), 0o600))
			page := l.expect(Query{}, test.want)
			if !strings.Contains(page.Torn, test.torn) || !strings.Contains(page.Corruption, test.corruption) || page.Torn != "" && page.Corruption != "" {
				t.Errorf("got %+v", page.Summary)
			}
		})
	}
}

func TestMissingSegment(t *testing.T) {
	l := newLog(t, 1)
	l.save(1, 1, 2, 1)
	l.save(2, 2, 3, 3)
	l.save(2, 4, 4, 4)
	files, err := listSegments(l.dir)
	must(t, err)
	must(t, os.Remove(files[1].path))
	if page := l.expect(Query{}, "2/4 1/2! 1/1"); !strings.Contains(page.Corruption, "next file is missing") {
		t.Errorf("got %+v", page.Summary)
	}
}

func TestPageIsBounded(t *testing.T) {
	long := bytes.Repeat([]byte("<"), 8000)
	txn := &pb.TxnRequest{}
	for range 1000 {
		txn.Compare = append(txn.Compare, &pb.Compare{Key: long, RangeEnd: long, TargetUnion: &pb.Compare_Value{Value: long}})
	}
	entry := encode(&raftpb.Entry{Data: encode(&pb.InternalRaftRequest{Txn: txn, Header: &pb.RequestHeader{Username: string(long)}})})
	for withValues, count := range map[bool]int{true: 1, false: MaxEntries} {
		e := decodeEntry(entry, withValues)
		text, err := json.Marshal(e)
		must(t, err)
		if len(text)*count > MaxPageBytes-4096 || len(e.Operations)+e.OmittedOperations != 1000 || (e.Operations[0].Value != nil) != withValues {
			t.Errorf("%d entries have %d bytes and %d operations each", count, len(text), len(e.Operations))
		}
	}
}
