package filter

import (
	"fmt"
	"net"
	"testing"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/mvccpb"

	"github.com/quorate/quorate/internal/member/clientconn"
	"github.com/quorate/quorate/internal/member/filter/activity"
	"github.com/quorate/quorate/internal/member/filter/authn"
)

// BenchmarkCountGet compares the counting of a get, of one key and of ever new ones, to a whole get. As in BenchmarkRecordPut, the
// latter has no TLS or peers, and includes the clients.
func BenchmarkCountGet(b *testing.B) {
	gets := make([]*pb.RangeRequest, 100_000)
	for i := range gets {
		gets[i] = &pb.RangeRequest{Key: fmt.Append(nil, "/registry/pods/default/", i)}
	}
	value := make([]byte, 256)

	pipe, _ := net.Pipe()
	caller := authn.Caller{Name: "orders", Identity: authn.Identity{Conn: clientconn.NewTable(nil, 0).Wrap(pipe)}}
	response := &pb.RangeResponse{Kvs: []*mvccpb.KeyValue{{Key: gets[0].Key, Value: value}}}
	for name, keys := range map[string]int64{"one key": 1, "many keys": int64(len(gets))} {
		f, load := &Filter{activity: activity.NewRecorder(time.Now())}, newUserLoad(caller.Name)
		b.Run(name, func(b *testing.B) {
			measureParallel(b, func(i int64) {
				r := request{message: gets[i%keys], caller: caller, load: load, isAdmitted: true}
				r.cost.Requests = 1
				r.countResponse(response, time.Millisecond)
				f.countRequest(&r)
			})
		})
	}

	runEtcd(b, b.TempDir(), func(e filteredEtcd) {
		kv := pb.NewKVClient(e.conn)
		_, err := kv.Put(b.Context(), &pb.PutRequest{Key: gets[0].Key, Value: value})
		must(b, err)
		b.Run("whole get", func(b *testing.B) {
			measureParallel(b, func(int64) {
				if _, err := kv.Range(b.Context(), gets[0]); err != nil {
					b.Error(err)
				}
			})
		})
	})
}
