package keyspace

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	clientv3 "go.etcd.io/etcd/client/v3"
	"google.golang.org/grpc"
)

// Event is a write or a deletion.
type Event struct {
	KeyValue
	Deleted bool
}

// maxWatchLagRevisions limits how far in the past a watch may start. To catch up, etcd reads all writes since then,
// with their values, and blocks other requests meanwhile.
const maxWatchLagRevisions = 5000

// Watch calls onEvents with the changes under prefix after revision; 0 means the current revision. It returns
// ErrCompacted if revision is compacted or more than 5000 revisions old. It runs until ctx is done or an error occurs.
// The first call of onEvents has no events, and confirms the watch. Watch waits for unreachable members: use Ping to
// detect them. It omits the keys that the etcd user may not read.
func (c *Client) Watch(ctx context.Context, prefix string, revision int64, onEvents func([]Event)) error {
	if revision > 0 {
		current, err := c.Ping(ctx, prefix)
		if err != nil {
			return err
		}
		if current-revision > maxWatchLagRevisions {
			return ErrCompacted
		}
		revision++
	}
	started := false
	return c.withReadableRanges(ctx, prefix, func(ranges []keyRange) error {
		if started { // A permission was revoked, and revision is outdated by now. The caller starts again.
			return ErrCompacted
		}
		return c.watchRanges(ctx, ranges, revision, func(events []Event) {
			started = true
			onEvents(events)
		})
	})
}

func (c *Client) watchRanges(ctx context.Context, ranges []keyRange, revision int64, onEvents func([]Event)) error {
	requests := make([]*pb.WatchCreateRequest, len(ranges))
	for i, r := range ranges {
		// Progress notifications let a watch on idle keys resume from a recent revision when its member stops.
		requests[i] = &pb.WatchCreateRequest{
			WatchId: int64(i), Key: []byte(r.from), RangeEnd: []byte(r.end), StartRevision: revision, Fragment: true, ProgressNotify: true,
		}
	}
	for {
		err := rpctypes.Error(c.watchOnce(ctx, requests, onEvents))
		if !isUnavailable(err) || errors.Is(err, rpctypes.ErrNoLeader) || !sleep(ctx, 100*time.Millisecond) {
			return cmp.Or(ctx.Err(), err)
		}
	}
}

// watchOnce reads one watch stream and advances each StartRevision. It does not use clientv3's Watcher, which keeps
// all fragments of a response in memory, and panics on forged responses.
func (c *Client) watchOnce(ctx context.Context, requests []*pb.WatchCreateRequest, onEvents func([]Event)) error {
	ctx, cancel := context.WithCancel(clientv3.WithRequireLeader(ctx))
	defer cancel()
	watchStream, err := pb.NewWatchClient(c.clusterClient.ActiveConnection()).Watch(ctx, grpc.WaitForReady(true))
	if err != nil {
		return err
	}
	for _, request := range requests {
		_ = watchStream.Send(&pb.WatchRequest{RequestUnion: &pb.WatchRequest_CreateRequest{CreateRequest: request}}) // Recv returns the error.
	}
	for pending := len(requests); ; {
		resp, err := watchStream.Recv()
		switch {
		case err != nil:
			return err
		case resp.CompactRevision != 0:
			return ErrCompacted
		case resp.Canceled:
			return parseCancelReason(resp.CancelReason)
		case resp.WatchId < 0 || resp.WatchId >= int64(len(requests)):
			continue
		case resp.Created:
			pending--
		}
		request := requests[resp.WatchId]
		if len(resp.Events) == 0 && (!resp.Created || request.StartRevision == 0) {
			request.StartRevision = resp.Header.GetRevision() + 1
		}
		var events []Event
		for _, e := range resp.Events {
			events = append(events, Event{KeyValue: toKeyValue(e.Kv), Deleted: e.Type == clientv3.EventTypeDelete})
			if request.StartRevision = e.Kv.GetModRevision(); !resp.Fragment { // a fragment can end within a revision
				request.StartRevision++
			}
		}
		if !resp.Created || pending == 0 {
			onEvents(events)
		}
	}
}

// parseCancelReason restores the errors of etcd's authentication, which a watch reports only as text.
func parseCancelReason(reason string) error {
	for _, err := range []error{rpctypes.ErrGRPCPermissionDenied, rpctypes.ErrGRPCUserEmpty} {
		if reason == err.Error() {
			return err
		}
	}
	return fmt.Errorf("etcd ended the watch: %.200s", reason)
}

// Ping returns the revision of the member that serves reads. It needs only the permission to read a key under prefix.
func (c *Client) Ping(ctx context.Context, prefix string) (revision int64, err error) {
	ctx, cancel := context.WithTimeout(ctx, 2*requestTimeout) // One member may hang.
	defer cancel()
	current := view{Client: c}
	err = c.withReadableRanges(ctx, prefix, func(ranges []keyRange) error {
		_, err := current.get(ctx, ranges[0].from, clientv3.WithCountOnly())
		return err
	})
	return current.revision, err
}
