package writers

import (
	"context"
	"net"
	"net/netip"
	"runtime"
	"strings"
	"testing"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.uber.org/zap"
	"go.uber.org/zap/zapcore"

	"github.com/quorate/quorate/internal/lib/records"
	"github.com/quorate/quorate/internal/member/clientconn"
	"github.com/quorate/quorate/internal/member/filter/authn"
	"github.com/quorate/quorate/internal/member/filter/etcdrpc"
	"github.com/quorate/quorate/test/bareetcd"
)

// TestLargeDeletionsStayLongest floods the record with writes of each smaller size, and then with those of the same size.
func TestLargeDeletionsStayLongest(t *testing.T) {
	var record writeRecord
	revision := int64(1)
	add := func(count int, deleted int64) {
		for range count {
			revision++
			record.add(newWrite(revision, "user", netip.Addr{}), deleted, etcdrpc.AllKeys)
		}
	}
	requireKept := func(want bool, revision int64) {
		t.Helper()
		if _, isKept := record.find([]int64{revision})[revision]; isKept != want {
			t.Errorf("revision %d is kept: %t", revision, isKept)
		}
	}
	const large, small, put = 2, 3, 4
	add(1, 1000)
	add(1, 1)
	add(maxRecordedWrites, 0)
	requireKept(true, put)
	add(1, 0)
	requireKept(false, put)
	requireKept(true, small)
	for _, deleted := range []int64{1, 99, 999} {
		add(2*maxRecordedDeletions, deleted)
	}
	requireKept(false, small)
	add(maxRecordedDeletions-1, 1_000_000)
	requireKept(true, large)
	add(1, 1000)
	requireKept(false, large)
	requireKept(false, 0)
}

// TestWriteRecordIsBounded overfills every ring with long names, and with the longest ranges that it keeps.
func TestWriteRecordIsBounded(t *testing.T) {
	measureHeap := func() int64 {
		var stats runtime.MemStats
		runtime.GC()
		runtime.ReadMemStats(&stats)
		return int64(stats.HeapAlloc)
	}
	before, record := measureHeap(), &writeRecord{}
	for i := range int64(2 * maxRecordedWrites) {
		key := make([]byte, 4<<10)
		scope := etcdrpc.KeyRange{Key: key[:maxRecordedRangeBytes/2+1], End: key[:maxRecordedRangeBytes/2-1]}
		if i%16 == 0 {
			scope.Key = key
		}
		record.add(newWrite(i+1, string(key[:1<<10]), netip.IPv6Loopback()), []int64{1, 10, 100, 1000}[i%4], scope)
	}
	used := measureHeap() - before
	if t.Logf("the record takes %.1f MiB", float64(used)/(1<<20)); used > 10<<20 {
		t.Error("the record takes more than 10 MiB")
	}
	runtime.KeepAlive(record)
}

// TestRevocationOfEmptyLease verifies that a revocation does not claim the write that another client has made during the call.
func TestRevocationOfEmptyLease(t *testing.T) {
	e, _ := bareetcd.Start(t, t.TempDir())
	defer e.Close()

	for _, id := range []int64{1, 2} {
		_, err := e.Server.LeaseGrant(t.Context(), &pb.LeaseGrantRequest{ID: id, TTL: 3600})
		must(t, err)
	}
	put, err := e.Server.Put(t.Context(), &pb.PutRequest{Key: []byte("k"), Lease: 1})
	must(t, err)
	next, value := put.Header.Revision+1, []byte("\x0a\x01k")
	tombstone := records.Record{Key: append(records.RevisionKey(next), 't'), Value: value}
	for _, c := range []struct {
		lease, wantRevision int64
		record              records.Record
	}{{1, next, tombstone}, {2, 0, tombstone}, {1, 0, records.Record{Key: records.RevisionKey(next), Value: value}}} {
		rec := NewRecorder(e.Server, func(_, _ int64, visit func(records.Record) bool) error { visit(c.record); return nil })
		if got := rec.describeRevocation(t.Context(), c.lease, next); got.revision != c.wantRevision {
			t.Errorf("%+v: got revision %d", c, got.revision)
		}
	}
}

func TestDeletionLogQuotesUser(t *testing.T) {
	var out strings.Builder
	log := zap.New(zapcore.NewCore(zapcore.NewJSONEncoder(zapcore.EncoderConfig{}), zapcore.AddSync(&out), zap.WarnLevel))
	w := newWrite(2, "a\n\u009b", netip.Addr{})
	log.Warn("", w.logFields()...)
	if want := `{"user":"\"a\\n\\u009b\""}` + "\n"; out.String() != want {
		t.Errorf("got %s, want %s", out.String(), want)
	}
}

func TestRecordingPutDoesNotAllocate(t *testing.T) {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	must(t, err)
	defer func() { _ = listener.Close() }()
	conn, err := net.Dial("tcp", listener.Addr().String())
	must(t, err)
	defer func() { _ = conn.Close() }()

	rec, put, response := &Recorder{}, &pb.PutRequest{}, &pb.PutResponse{Header: &pb.ResponseHeader{Revision: 2}}
	caller := &authn.Caller{Name: "orders", Identity: authn.Identity{Conn: clientconn.NewTable(nil, 0).Wrap(conn)}}
	next := func(context.Context, any) (any, error) { return response, nil }

	count := testing.AllocsPerRun(100, func() { _, _ = rec.CallAndRecord(t.Context(), caller, put, next) })
	if found := rec.record.find([]int64{2}); count != 0 || len(found) != 1 {
		t.Errorf("a put takes %v allocations, and the record has %v", count, found)
	}
}

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
