package main

import (
	"cmp"
	"context"
	"fmt"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	clientv3 "go.etcd.io/etcd/client/v3"
	"golang.org/x/sync/errgroup"
)

const (
	historyPrefix                   = "/history/"
	readsPageSize, warmUpPageSize   = 500, 50_000
	resumingWatches, prefixWatchers = 500, 1000
	// keysPerFanOut gives the watchers of one prefix 200 revisions at a size of 100,000 keys.
	keysPerFanOut = 500
)

// readsSetting is one server with the data of withReadsServers.
type readsSetting struct {
	reader        reader
	writer        *clientv3.Client
	keys          int
	firstRevision int64
}

func (s readsSetting) revisions() int { return s.keys / keysPerRevision }

// readsWork is one row of the measurement. Only the function that prepare returns is timed.
type readsWork struct {
	name    string
	prepare func(context.Context, readsSetting) (run func() error, _ error)
}

var (
	pagedList  = readsWork{"list.paged", preparePagedList}
	catchUp    = readsWork{"watch.catchup", prepareCatchUp}
	readsWorks = []readsWork{
		pagedList, catchUp, {"watch.resume", prepareResumption}, {"watch.slow", prepareSlowReader},
		{"watch.prefix", prepareFanOut(false)}, {"watch.prefix.prev", prepareFanOut(true)},
	}
)

// preparePagedList first reads all keys in a few large pages. The kernel may have dropped them while the other server was at work.
func preparePagedList(ctx context.Context, s readsSetting) (func() error, error) {
	return func() error { return s.listInPages(ctx, readsPageSize) }, s.listInPages(ctx, warmUpPageSize)
}

// listInPages lists all keys as a kube-apiserver does, at the revision of the first page.
func (s readsSetting) listInPages(ctx context.Context, pageSize int64) error {
	read := &pb.RangeRequest{Key: []byte("/registry/"), RangeEnd: []byte("/registry0"), Limit: pageSize}
	for remaining := s.keys; remaining > 0; {
		page, err := s.reader.list(ctx, read)
		if err != nil {
			return err
		}
		if page.count != int64(remaining) {
			return fmt.Errorf("a page counts %d keys, want %d", page.count, remaining)
		}
		remaining -= page.keys
		read.Key, read.Revision = append(page.lastKey, 0), cmp.Or(read.Revision, page.revision)
	}
	return nil
}

func watchOfPrefix(prefix string, start int64) *pb.WatchCreateRequest {
	return &pb.WatchCreateRequest{Key: []byte(prefix), RangeEnd: []byte(clientv3.GetPrefixRangeEnd(prefix)), StartRevision: start}
}

func (s readsSetting) watchAndRead(ctx context.Context, create *pb.WatchCreateRequest, events int) error {
	stream, err := s.reader.watch(ctx, create)
	if err != nil {
		return err
	}
	return stream.read(events)
}

func prepareCatchUp(ctx context.Context, s readsSetting) (func() error, error) {
	return func() error { return s.watchAndRead(ctx, watchOfPrefix(historyPrefix, s.firstRevision), s.revisions()) }, nil
}

// prepareResumption lets each watch catch up with one key. The connections exist already, so that no handshake is timed.
func prepareResumption(ctx context.Context, s readsSetting) (func() error, error) {
	if err := s.reader.connect(ctx, resumingWatches); err != nil {
		return nil, err
	}

	return func() error {
		var watches errgroup.Group
		for i := range resumingWatches {
			create := &pb.WatchCreateRequest{Key: fmt.Append(nil, historyPrefix, i), StartRevision: s.firstRevision}
			watches.Go(func() error { return s.watchAndRead(ctx, create, s.revisions()/resumingWatches) })
		}
		return watches.Wait()
	}, nil
}

// prepareSlowReader times a client that has read nothing while the revisions were written.
func prepareSlowReader(ctx context.Context, s readsSetting) (func() error, error) {
	stream, err := s.reader.watch(ctx, watchOfPrefix("/slow/", 0))
	if err != nil {
		return nil, err
	}
	return func() error { return stream.read(s.revisions()) }, putRevisions(ctx, s.writer, "/slow/", s.revisions())
}

// prepareFanOut times one client's writes of a key, until each watcher has them all.
func prepareFanOut(withPrevious bool) func(context.Context, readsSetting) (func() error, error) {
	return func(ctx context.Context, s readsSetting) (func() error, error) {
		const prefix = "/shared/"
		err := putRevisions(ctx, s.writer, prefix, 1)

		create, streams := watchOfPrefix(prefix, 0), make([]eventStream, prefixWatchers)
		create.PrevKv = withPrevious
		for i := 0; i < len(streams) && err == nil; i++ {
			streams[i], err = s.reader.watch(ctx, create)
		}

		return func() error {
			var watches errgroup.Group
			for _, stream := range streams {
				watches.Go(func() error { return stream.read(s.keys / keysPerFanOut) })
			}
			for range s.keys / keysPerFanOut {
				if err := putRevisions(ctx, s.writer, prefix, 1); err != nil {
					return err
				}
			}
			return watches.Wait()
		}, err
	}
}
