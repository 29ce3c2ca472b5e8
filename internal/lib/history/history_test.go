package history

import (
	"context"
	"errors"
	"fmt"
	"reflect"
	"strings"
	"testing"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	"google.golang.org/grpc"
	"google.golang.org/protobuf/types/known/wrapperspb"
)

// fakeDatabase has one put of the key "k" in each revision.
type fakeDatabase struct {
	compacted, current int64
	recordSize         int
	visited            int
	afterVisit         func()
}

func (db *fakeDatabase) Bounds() (compacted, current int64) { return db.compacted, db.current }

func (db *fakeDatabase) VisitRecords(_ context.Context, first, last int64, visit func(Record)) error {
	for revision := max(first, db.compacted+1); revision <= last; revision++ {
		db.visited++
		visit(Record{Revision: revision, Key: []byte("k"), Size: db.recordSize})
	}
	if db.afterVisit != nil {
		db.afterVisit()
	}
	return nil
}

func search(t *testing.T, db Database, key string, revision int64) Page {
	t.Helper()
	page, err := Search(t.Context(), db, &pb.RangeRequest{Key: []byte(key), Revision: revision})
	if err != nil {
		t.Fatal(err)
	}
	return page
}

func TestPagesHaveEachChangeOnce(t *testing.T) {
	db := &fakeDatabase{compacted: 70, current: 5000}
	want := db.current
	for page := (Page{First: db.current + 1}); !page.IsComplete(); {
		page = search(t, db, "k", page.First-1)
		for _, change := range page.Changes {
			if change.Revision != want {
				t.Fatalf("got revision %d, want %d", change.Revision, want)
			}
			want--
		}
	}
	if want != db.compacted {
		t.Errorf("the pages end before revision %d, want %d", want, db.compacted)
	}
}

func TestStepIsBounded(t *testing.T) {
	for name, test := range map[string]struct {
		key              string
		recordSize, want int
	}{
		"many changes": {"k", 1, maxChanges},
		"no changes":   {"other", 1, maxWindows * windowRevisions},
		"large values": {"other", 1 << 20, windowRevisions},
	} {
		db := &fakeDatabase{current: 1 << 20, recordSize: test.recordSize}
		if page := search(t, db, test.key, 0); db.visited > test.want || page.IsComplete() || page.Last-page.First+1 != int64(db.visited) {
			t.Errorf("%s: read %d records, want at most %d; reported the revisions %d to %d", name, db.visited, test.want, page.First, page.Last)
		}
	}
}

// TestCompactionDuringSearch verifies that a page never claims revisions whose records may have been dropped.
func TestCompactionDuringSearch(t *testing.T) {
	db := &fakeDatabase{current: 1000}
	db.afterVisit = func() { db.compacted = 900 }
	if page := search(t, db, "k", 0); page.First != 901 || len(page.Changes) != 100 || page.Oldest != 900 || !page.IsComplete() {
		t.Errorf("got %d changes from revision %d; the oldest is %d", len(page.Changes), page.First, page.Oldest)
	}
	if page := search(t, db, "k", 5); len(page.Changes) > 0 || !page.IsComplete() {
		t.Errorf("before the compaction: %+v", page)
	}
	if _, err := Search(t.Context(), db, &pb.RangeRequest{Key: []byte("k"), Revision: 1001}); !errors.Is(err, rpctypes.ErrGRPCFutureRev) {
		t.Errorf("in the future: %v", err)
	}
}

func TestSummary(t *testing.T) {
	var s Summary
	long := strings.Repeat("x", MaxKeyBytes)
	s.Add(2, []byte(long+"y"), false)
	for _, key := range "bdac" {
		s.Add(3, []byte{byte(key)}, key != 'd')
	}
	want := []Change{
		{Revision: 3, Deleted: true, Keys: 3, FirstKey: []byte("a"), LastKey: []byte("c")},
		{Revision: 3, Keys: 1, FirstKey: []byte("d")},
		{Revision: 2, Keys: 1, FirstKey: []byte(long)},
	}
	if got := s.NewestFirst(); !reflect.DeepEqual(got, want) {
		t.Errorf("got %+v", got)
	}
}

// forgedMember answers every call with its own text.
type forgedMember struct {
	grpc.ClientConnInterface
	answer string
}

func (m forgedMember) Invoke(_ context.Context, _ string, _, response any, _ ...grpc.CallOption) error {
	response.(*wrapperspb.BytesValue).Value = []byte(m.answer)
	return nil
}

func TestListChecksTheAnswer(t *testing.T) {
	withChanges := func(count int, change string) string {
		return fmt.Sprintf(`{"changes":[%s],"first":5,"last":9,"oldest":1}`, strings.TrimSuffix(strings.Repeat(change+",", count), ","))
	}
	for answer, isValid := range map[string]bool{
		withChanges(maxChanges, `{"revision":7,"deleted":true,"keys":2,"firstKey":"YQ==","lastKey":"Yg=="}`): true,
		`{"first":10,"last":9,"oldest":20}`: true,
		`{"first":10,"last":9,"oldest":1}`:  false, // A caller would ask for the same page again.
		`{"first":1,"last":9,"oldest":-5}`:  false, // A caller would start again at the current revision.
		`{"first":5,"last":99}`:             false,
		withChanges(100_000, "{}"):          false,
		"[":                                 false,
	} {
		if _, err := List(t.Context(), forgedMember{answer: answer}, &pb.RangeRequest{Revision: 9}); (err == nil) != isValid {
			t.Errorf("%.60s: %v", answer, err)
		}
	}
}

// TestWritersAreSafeToPrint verifies that neither a client nor a forged member can put its own text into the output.
func TestWritersAreSafeToPrint(t *testing.T) {
	const at = `"time":"2026-01-01T00:00:00Z"`
	for answer, want := range map[string]string{
		`[{"user":"system:app-1","address":"10.0.0.1",` + at + `},{}]`:            "system:app-1 10.0.0.1",
		`[{"user":"a\u001b[2J\n\u009b\u202e","address":"fe80::1%\n",` + at + `}]`: `"a\x1b[2J\n\u009b\u202e" fe80::1`,
		`[{"user":"r\u043eot","address":"::1",` + at + `}]`:                       `"r\u043eot" ::1`,
		`[{"user":"unknown","address":"::1",` + at + `}]`:                         `"unknown" ::1`,
		`[{"user":"(anonymous)","address":"::1",` + at + `}]`:                     `"(anonymous)" ::1`,
		`[{"address":"::1",` + at + `}]`:                                          "(anonymous) ::1",
		`[{"address":"\u001b[2J",` + at + `}]`:                                    errInvalidWriters.Error(),
		`[{"time":"9999-12-31T23:59:59-01:00"}]`:                                  errInvalidWriters.Error(),
	} {
		writers, err := ListWriters(t.Context(), forgedMember{answer: answer}, WritersQuery{Revisions: []int64{2}})
		got := fmt.Sprint(err)
		if err == nil {
			got = writers[0].User + " " + writers[0].Address.String()
		}
		if got != want {
			t.Errorf("%s: got %s, want %s", answer, got, want)
		}
	}
}
