package keyspace

import (
	"context"
	"errors"
	"sort"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	clientv3 "go.etcd.io/etcd/client/v3"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/lib/history"
)

// ErrHistoryOutOfReach is returned for older changes of an etcd that Quorate does not run.
var ErrHistoryOutOfReach = errors.New("an etcd that Quorate does not run can list only the changes of its last 5,000 revisions " +
	"without blocking its clients. To search further, save a snapshot and open it with kubectl quorate ui --snapshot")

// historyTimeout limits one step of a search. The member may have to read the records from disk.
const historyTimeout = 30 * time.Second

// ListChanges returns the next changes under prefix, from revision backwards; 0 means the current revision. To continue, call it
// with the page's First-1 until the page is complete. The etcd user must be allowed to read the whole prefix.
func (c *Client) ListChanges(ctx context.Context, prefix string, revision int64) (history.Page, error) {
	return c.listChanges(ctx, prefixRange(prefix), revision)
}

func (c *Client) listChanges(ctx context.Context, keys keyRange, revision int64) (page history.Page, err error) {
	request := &pb.RangeRequest{Key: []byte(keys.from), RangeEnd: []byte(keys.end), Revision: revision}
	err = c.withFailover(ctx, func(ctx context.Context, m *member) (err error) {
		ctx, cancel := context.WithTimeout(ctx, historyTimeout)
		defer cancel()
		page, err = history.List(ctx, m.ActiveConnection(), request)
		if status.Code(err) == codes.Unimplemented {
			page, err = watchChanges(ctx, m, keys, revision)
		}
		return rpctypes.Error(err)
	})
	return page, err
}

// progressInterval is the period in which etcd serves watches that start in the past.
const progressInterval = 100 * time.Millisecond

// watchChanges is listChanges for plain etcd. It covers only the last maxWatchLagRevisions.
func watchChanges(ctx context.Context, m *member, keys keyRange, revision int64) (history.Page, error) {
	probe, err := m.Get(ctx, keys.from, clientv3.WithCountOnly())
	if err != nil {
		return history.Page{}, err
	}
	current := probe.Header.GetRevision()
	page := history.Page{First: max(2, current-maxWatchLagRevisions+1), Last: current}
	switch {
	case revision > current:
		return history.Page{}, rpctypes.ErrFutureRev
	case revision > 0 && revision < page.First && page.First > 2:
		return history.Page{}, ErrHistoryOutOfReach
	case revision > 0:
		page.Last = revision
	}
	if page.First == 2 {
		page.Oldest = 1
	}
	for page.First <= page.Last {
		var summary history.Summary
		compacted, err := watchUntil(ctx, m, keys, page, &summary)
		if err != nil || compacted < page.First {
			page.Changes = summary.NewestFirst()
			return page, err
		}
		page.First, page.Oldest = min(compacted, page.Last)+1, compacted
	}
	return page, nil
}

// watchUntil adds the events of the page's revisions to summary. It returns the compacted revision if that is in the way.
func watchUntil(ctx context.Context, m *member, keys keyRange, page history.Page, summary *history.Summary) (compacted int64, err error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	stream, err := pb.NewWatchClient(m.ActiveConnection()).Watch(ctx)
	if err != nil {
		return 0, err
	}
	// The watch starts one revision early, because etcd accepts one from the compacted revision, whose events are incomplete.
	create := &pb.WatchCreateRequest{Key: []byte(keys.from), RangeEnd: []byte(keys.end), StartRevision: page.First - 1, Fragment: true}
	go func() { // etcd answers a progress request only after it has sent all past events. Recv returns the errors of Send.
		request := &pb.WatchRequest{RequestUnion: &pb.WatchRequest_CreateRequest{CreateRequest: create}}
		for stream.Send(request) == nil && sleep(ctx, progressInterval) {
			request = &pb.WatchRequest{RequestUnion: &pb.WatchRequest_ProgressRequest{ProgressRequest: &pb.WatchProgressRequest{}}}
		}
	}()
	for next := page.First; ; {
		resp, err := stream.Recv()
		switch {
		case err != nil:
			return 0, err
		case resp.CompactRevision != 0:
			return resp.CompactRevision, nil
		case resp.Canceled:
			return 0, parseCancelReason(resp.CancelReason)
		case !resp.Created && len(resp.Events) == 0:
			return 0, nil
		}
		for _, e := range resp.Events {
			switch revision := e.Kv.GetModRevision(); {
			case revision > page.Last:
				return 0, nil
			case revision >= next: // The order bounds the summary of a forged stream.
				summary.Add(revision, e.Kv.GetKey(), e.Type == clientv3.EventTypeDelete)
				next = revision
			}
		}
	}
}

// At returns a Client that lists, scans and gets keys as of a revision, and fails with ErrCompacted once that is compacted. It
// shares the connections of c, and must not be used to write. For revision 0, it returns c.
func (c *Client) At(revision int64) *Client {
	if revision == 0 {
		return c
	}
	return &Client{connections: c.connections, pinnedRevision: revision}
}

// Revisions is the range of revisions at which etcd can read keys, inclusive.
type Revisions struct {
	Oldest, Current int64
	// ClusterID is the timeline to which the revisions belong.
	ClusterID etcd.ClusterID
}

// FindRevisions returns the revisions that etcd has. Current includes all acknowledged writes, so it needs a quorum. The etcd user
// must be allowed to read a key under prefix.
func (c *Client) FindRevisions(ctx context.Context, prefix string) (Revisions, error) {
	var key string
	var current int64
	var id etcd.ClusterID
	err := c.withReadableRanges(ctx, prefix, func(ranges []keyRange) error {
		return c.withFailover(ctx, func(ctx context.Context, m *member) error {
			ctx, cancel := context.WithTimeout(ctx, requestTimeout)
			defer cancel()
			resp, err := m.Get(ctx, ranges[0].from, clientv3.WithCountOnly())
			if err == nil {
				key, current, id = ranges[0].from, resp.Header.GetRevision(), etcd.ClusterID(resp.Header.GetClusterId())
			}
			return err
		})
	})
	// etcd does not report its compacted revision, so this bisects.
	compacted := sort.Search(int(current), func(i int) bool {
		if err != nil {
			return true
		}
		_, readErr := (&view{Client: c, revision: int64(i) + 1}).get(ctx, key, clientv3.WithCountOnly())
		if errors.Is(readErr, ErrCompacted) {
			return false
		}
		err = readErr
		return true
	})
	if err != nil {
		return Revisions{}, err
	}
	return Revisions{Oldest: int64(compacted) + 1, Current: current, ClusterID: id}, nil
}
