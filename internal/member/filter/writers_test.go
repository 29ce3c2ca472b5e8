package filter

import (
	"context"
	"fmt"
	"net"
	"net/netip"
	"runtime"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.uber.org/zap"
	"go.uber.org/zap/zapcore"

	"github.com/quorate/quorate/internal/lib/records"
	"github.com/quorate/quorate/internal/member/clientconn"
)

// TestLargeDeletionsStayLongest floods the record with writes of each smaller size, and then with those of the same size.
func TestLargeDeletionsStayLongest(t *testing.T) {
	var record writeRecord
	revision := int64(1)
	add := func(count int, deleted int64) {
		for range count {
			revision++
			record.add(newWrite(revision, "user", netip.Addr{}), deleted, allKeys)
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
		scope := access{key: key[:maxRecordedRangeBytes/2+1], end: key[:maxRecordedRangeBytes/2-1]}
		if i%16 == 0 {
			scope.key = key
		}
		record.add(newWrite(i+1, string(key[:1<<10]), netip.IPv6Loopback()), []int64{1, 10, 100, 1000}[i%4], scope)
	}
	used := measureHeap() - before
	if t.Logf("the record takes %.1f MiB", float64(used)/(1<<20)); used > 10<<20 {
		t.Error("the record takes more than 10 MiB")
	}
	runtime.KeepAlive(record)
}

// recordsOf is a Member whose database has these records in every revision.
type recordsOf struct {
	healthyMember
	records []records.Record
}

func (m recordsOf) VisitRecords(_, _ int64, visit func(records.Record) bool) error {
	for _, r := range m.records {
		if !visit(r) {
			break
		}
	}
	return nil
}

// TestRevocationOfEmptyLease verifies that a revocation does not claim the write that another client has made during the call.
func TestRevocationOfEmptyLease(t *testing.T) {
	runEtcd(t, t.TempDir(), func(e filteredEtcd) {
		for _, id := range []int64{1, 2} {
			_, err := pb.NewLeaseClient(e.conn).LeaseGrant(t.Context(), &pb.LeaseGrantRequest{ID: id, TTL: 3600})
			must(t, err)
		}
		put, err := pb.NewKVClient(e.conn).Put(t.Context(), &pb.PutRequest{Key: []byte("k"), Lease: 1})
		must(t, err)
		next, value := put.Header.Revision+1, []byte("\x0a\x01k")
		tombstone := records.Record{Key: append(records.RevisionKey(next), 't'), Value: value}
		for _, c := range []struct {
			lease, wantRevision int64
			record              records.Record
		}{{1, next, tombstone}, {2, 0, tombstone}, {1, 0, records.Record{Key: records.RevisionKey(next), Value: value}}} {
			f := &Filter{etcd: e.Server, member: recordsOf{records: []records.Record{c.record}}}
			if got := f.describeRevocation(t.Context(), c.lease, next); got.revision != c.wantRevision {
				t.Errorf("%+v: got revision %d", c, got.revision)
			}
		}
	})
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

// newAnsweredPut returns a request of a client on loopback, and a handler that answers it at once.
func newAnsweredPut(t testing.TB) (*request, func(context.Context, any) (any, error)) {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	must(t, err)
	defer func() { _ = listener.Close() }()
	conn, err := net.Dial("tcp", listener.Addr().String())
	must(t, err)
	defer func() { _ = conn.Close() }()
	response := &pb.PutResponse{Header: &pb.ResponseHeader{Revision: 2}}
	return &request{message: &pb.PutRequest{}, caller: caller{name: "orders", identity: identity{conn: clientconn.NewTable(nil, 0).Wrap(conn)}}},
		func(context.Context, any) (any, error) { return response, nil }
}

func TestRecordingPutDoesNotAllocate(t *testing.T) {
	f := &Filter{}
	r, next := newAnsweredPut(t)
	if count := testing.AllocsPerRun(100, func() { _, _ = f.callAndRecord(r, next) }); count != 0 || len(f.writers.find([]int64{2})) != 1 {
		t.Errorf("a put takes %v allocations, and the record has %v", count, f.writers.find([]int64{2}))
	}
}

// BenchmarkRecordPut compares a handler that does nothing, with and without the record, to a whole put. The latter is a lower bound for that of
// a member: it has no TLS, disk or peers. Its CPU time includes the 32 clients, which run in the same process.
func BenchmarkRecordPut(b *testing.B) {
	f := &Filter{}
	r, next := newAnsweredPut(b)
	b.Run("without", func(b *testing.B) { measureParallel(b, func(int64) { _, _ = next(r.ctx, r.message) }) })
	b.Run("with", func(b *testing.B) { measureParallel(b, func(int64) { _, _ = f.callAndRecord(r, next) }) })
	runEtcd(b, b.TempDir(), func(e filteredEtcd) {
		kv, value := pb.NewKVClient(e.conn), make([]byte, 256)
		b.Run("whole put", func(b *testing.B) {
			measureParallel(b, func(i int64) {
				if _, err := kv.Put(b.Context(), &pb.PutRequest{Key: fmt.Append(nil, i%1000), Value: value}); err != nil {
					b.Error(err)
				}
			})
		})
	})
}

// measureParallel reports the CPU time of the process for each call.
func measureParallel(b *testing.B, call func(i int64)) {
	readCPU := func() time.Duration {
		var usage syscall.Rusage
		must(b, syscall.Getrusage(syscall.RUSAGE_SELF, &usage))
		return time.Duration(usage.Utime.Nano() + usage.Stime.Nano())
	}
	var count atomic.Int64
	start := readCPU()
	b.SetParallelism(max(1, 32/runtime.GOMAXPROCS(0)))
	b.RunParallel(func(calls *testing.PB) {
		for calls.Next() {
			call(count.Add(1))
		}
	})
	b.ReportMetric(float64(readCPU()-start)/float64(b.N), "cpu-ns/op")
}
