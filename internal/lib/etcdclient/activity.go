package etcdclient

import (
	"context"
	"strconv"
	"sync"
	"time"

	"go.etcd.io/etcd/api/v3/etcdserverpb"
	"google.golang.org/grpc"
	"google.golang.org/grpc/metadata"

	"github.com/quorate/quorate/internal/lib/etcd"
)

// Activity holds counters of one member that grow with the load from clients.
type Activity struct {
	// Index is the Raft index. Each write raises it by one on all members.
	Index uint64
	// RequestTime is how long all reads and writes of keys through this member have taken since its start. Upstream etcd reports none.
	RequestTime time.Duration
}

// Activities queries all endpoints concurrently, and omits those that fail or do not answer before ctx ends. Unlike Statuses, it opens
// no connection, so it can be polled.
func (r *Reader) Activities(ctx context.Context) map[string]Activity {
	var mu sync.Mutex
	var wg sync.WaitGroup
	activities := map[string]Activity{}
	for endpoint, member := range r.members {
		wg.Go(func() {
			var header metadata.MD
			status, err := etcdserverpb.NewMaintenanceClient(member.ActiveConnection()).Status(ctx, &etcdserverpb.StatusRequest{}, grpc.Header(&header))
			if err != nil {
				return
			}
			var nanos int64
			for _, text := range header.Get(etcd.RequestTimeMetadataKey) {
				nanos, _ = strconv.ParseInt(text, 10, 64)
			}
			mu.Lock()
			defer mu.Unlock()
			activities[endpoint] = Activity{Index: status.RaftIndex, RequestTime: time.Duration(nanos)}
		})
	}
	wg.Wait()
	return activities
}
