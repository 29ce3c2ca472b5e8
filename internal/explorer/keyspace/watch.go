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

// maxWatchAge is how many revisions a watch may begin before the present one. To find those of a prefix, etcd reads all that was
// written since, with the values, while others wait.
const maxWatchAge = 5000

// Watch shows what happens to the keys that begin with a prefix, after a revision; 0 is the present one. One of long ago is
// treated as if it were compacted. It ends with ctx, or with an error.
func (c *Client) Watch(ctx context.Context, prefix string, revision int64, see func([]Event)) error {
	if revision > 0 {
		now := view{Client: c}
		if _, err := now.get(ctx, cmp.Or(prefix, first), clientv3.WithKeysOnly()); err != nil {
			return err
		}
		if now.revision-revision > maxWatchAge {
			return ErrCompacted
		}
		revision++
	}
	// With progress, a watch of quiet keys goes on from not long ago when its member ends.
	request := &pb.WatchCreateRequest{Key: []byte(cmp.Or(prefix, first)), RangeEnd: []byte(after(prefix)), StartRevision: revision, Fragment: true, ProgressNotify: true}
	for {
		err := rpctypes.Error(c.watchOnce(ctx, request, see))
		if !isAway(err) || errors.Is(err, rpctypes.ErrNoLeader) || !rest(ctx, 100*time.Millisecond) {
			return cmp.Or(ctx.Err(), err)
		}
	}
}

// watchOnce follows one stream, and moves the request's revision on. It does not use clientv3's Watcher: that keeps all
// fragments of an answer in memory, and panics on forged ones.
func (c *Client) watchOnce(ctx context.Context, request *pb.WatchCreateRequest, see func([]Event)) error {
	ctx, cancel := context.WithCancel(clientv3.WithRequireLeader(ctx))
	defer cancel()
	answers, err := pb.NewWatchClient(c.whole.ActiveConnection()).Watch(ctx, grpc.WaitForReady(true))
	if err != nil {
		return err
	}
	_ = answers.Send(&pb.WatchRequest{RequestUnion: &pb.WatchRequest_CreateRequest{CreateRequest: request}}) // Recv gives the error
	for {
		answer, err := answers.Recv()
		switch {
		case err != nil:
			return err
		case answer.CompactRevision != 0:
			return ErrCompacted
		case answer.Canceled:
			return fmt.Errorf("etcd ended the watch: %.200s", answer.CancelReason)
		case len(answer.Events) == 0 && (!answer.Created || request.StartRevision == 0):
			request.StartRevision = answer.Header.GetRevision() + 1
		}
		var events []Event
		for _, e := range answer.Events {
			events = append(events, Event{KeyValue: valueOf(e.Kv), Deleted: e.Type == clientv3.EventTypeDelete})
			if request.StartRevision = e.Kv.GetModRevision(); !answer.Fragment { // a fragment can end within a revision
				request.StartRevision++
			}
		}
		see(events)
	}
}
