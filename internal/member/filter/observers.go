package filter

import (
	"context"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/quorate/quorate/internal/member/filter/membudget"
)

const (
	observeMethod = "/v3electionpb.Election/Observe"
	// maxObserverBacklog limits the updates that a member keeps for one stream.
	maxObserverBacklog = 32 << 20
)

var errObserverBehind = status.Error(codes.Unavailable,
	"etcdserver: this stream was ended because its client does not read the updates of the election as fast as they come; observe again")

// endObserverKey is the key of the function that ends a stream of observeMethod, in its context.
type endObserverKey struct{}

// boundBacklog passes on the updates for an observer, and ends its stream if it has stopped reading or is far behind. The in-process
// client that etcd's Election service uses would keep all of them.
//
// Affects: etcd 3.5, 3.6 and 3.7.
// Tests: TestUnreadObserverEnds.
func boundBacklog(ctx context.Context, updates clientv3.WatchChan, out chan<- clientv3.WatchResponse, end func()) {
	defer close(out)

	var backlog []clientv3.WatchResponse
	var bytes int
	for movedAt := time.Now(); updates != nil || len(backlog) > 0; {
		var reader chan<- clientv3.WatchResponse
		var oldest clientv3.WatchResponse
		var stalled <-chan time.Time
		if len(backlog) > 0 {
			reader, oldest, stalled = out, backlog[0], time.After(time.Until(movedAt.Add(membudget.StallTimeout)))
		}

		select {
		case update, isOpen := <-updates:
			if !isOpen {
				updates = nil
				continue
			}
			if len(backlog) == 0 {
				movedAt = time.Now()
			}
			if backlog, bytes = append(backlog, update), bytes+sizeOfUpdate(update); bytes > maxObserverBacklog {
				end()
				return
			}
		case reader <- oldest:
			backlog[0] = clientv3.WatchResponse{}
			backlog, bytes, movedAt = backlog[1:], bytes-sizeOfUpdate(oldest), time.Now()
		case <-stalled:
			end()
			return
		case <-ctx.Done():
			return
		}
	}
}

func sizeOfUpdate(update clientv3.WatchResponse) (bytes int) {
	const eventBytes = 256
	for _, event := range update.Events {
		bytes += eventBytes + len(event.Kv.Key) + len(event.Kv.Value)
	}
	return bytes
}
