package filter

import (
	"context"
	"fmt"
	"net"
	"runtime"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"

	"github.com/quorate/quorate/internal/member/clientconn"
	"github.com/quorate/quorate/internal/member/filter/authn"
	"github.com/quorate/quorate/internal/member/filter/writers"
)

// BenchmarkRecordPut compares a handler that does nothing, with and without the record, to a whole put. The latter is a lower bound for that of
// a member: it has no TLS, disk or peers. Its CPU time includes the 32 clients, which run in the same process.
func BenchmarkRecordPut(b *testing.B) {
	pipe, _ := net.Pipe()
	caller := &authn.Caller{Name: "orders", Identity: authn.Identity{Conn: clientconn.NewTable(nil, 0).Wrap(pipe)}}
	recorder, put, response := writers.NewRecorder(nil, nil), &pb.PutRequest{}, &pb.PutResponse{Header: &pb.ResponseHeader{Revision: 2}}
	next := func(context.Context, any) (any, error) { return response, nil }

	b.Run("without", func(b *testing.B) { measureParallel(b, func(int64) { _, _ = next(b.Context(), put) }) })
	b.Run("with", func(b *testing.B) {
		measureParallel(b, func(int64) { _, _ = recorder.CallAndRecord(b.Context(), caller, put, next) })
	})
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
