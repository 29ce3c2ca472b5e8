package catchup

import (
	"context"
	"errors"
	"slices"
	"sync"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/mvccpb"
	"golang.org/x/sync/semaphore"
	"google.golang.org/grpc"
)

const (
	// allWatches is the ID of a progress notice that concerns the whole stream.
	allWatches = -1
	// maxQueuedNotices limits the responses without events in a queue. A client that does not read them cannot send more requests.
	maxQueuedNotices = 128
)

// stream is the client as etcd's watch service sees it. This file has that side, and sender.go the other.
type stream struct {
	grpc.ServerStream
	ctx     context.Context
	history *History
	turn    *semaphore.Weighted
	// hasWork wakes the sender, and hasRoom wakes RecvMsg.
	hasWork, hasRoom chan struct{}

	mu        sync.Mutex
	requested []*watch // etcd answers each request to create a watch, in order
	watches   map[int64]*watch
	behind    []*watch // in the order of their turns

	queue                                       []*message
	queuedBytes, queuedResponses, queuedNotices int
	// epoch counts the responses without events. No event may be moved before one of them.
	epoch int
}

// message is a response that waits for the sender.
type message struct {
	*pb.WatchResponse
	watch *watch // nil if there are no events
	epoch int
}

// Serve runs etcd's handler for one stream of watches. The streams of one user share a turn, with which they read the database.
func (h *History) Serve(client grpc.ServerStream, turn *semaphore.Weighted, handler func(grpc.ServerStream) error) (err error) {
	ctx, cancel := context.WithCancelCause(client.Context())
	s := &stream{
		ServerStream: client, ctx: ctx, history: h, turn: turn,
		hasWork: make(chan struct{}, 1), hasRoom: make(chan struct{}, 1), watches: map[int64]*watch{},
	}

	var sender sync.WaitGroup
	sender.Go(func() {
		if err := s.runSender(); errors.Is(err, ErrUnreadable) { // The cause of any other error has ended the stream already.
			cancel(err)
		}
	})
	defer func() {
		cancel(nil)
		sender.Wait()
		watchesBehind.Add(-int64(len(s.behind)))
		if errors.Is(context.Cause(ctx), ErrUnreadable) {
			err = ErrUnreadable
		}
	}()
	return handler(s)
}

func (s *stream) Context() context.Context { return s.ctx }

// RecvMsg gives etcd the next request of the client.
func (s *stream) RecvMsg(request any) error {
	for s.isFullOfNotices() {
		select {
		case <-s.hasRoom:
		case <-s.ctx.Done():
			return s.ctx.Err()
		}
	}
	if err := s.ServerStream.RecvMsg(request); err != nil {
		return err
	}

	if create := request.(*pb.WatchRequest).GetCreateRequest(); create != nil {
		w := takeOver(create, s.history.db)
		s.mu.Lock()
		defer s.mu.Unlock()
		s.requested = append(s.requested, w)
	}
	return nil
}

func (s *stream) isFullOfNotices() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.queuedNotices >= maxQueuedNotices
}

// SendMsg takes a response from etcd. It never blocks, because etcd would then begin its own catch-up.
func (s *stream) SendMsg(sent any) error {
	response := sent.(*pb.WatchResponse)
	s.mu.Lock()
	defer s.mu.Unlock()

	w := s.watches[response.WatchId]
	switch {
	case response.Created:
		s.begin(response)
	case response.Canceled:
		s.end(w, response)
	case len(response.Events) > 0:
		s.takeEvents(w, response)
	case s.queuedNotices < maxQueuedNotices && s.admitsProgress(response):
		s.queueNotice(response)
	}
	signal(s.hasWork)
	return s.ctx.Err()
}

func signal(c chan struct{}) {
	select {
	case c <- struct{}{}:
	default:
	}
}

// begin takes etcd's answer to the oldest request for a watch.
func (s *stream) begin(response *pb.WatchResponse) {
	w := s.requested[0]
	s.requested = s.requested[1:]
	s.queueNotice(response)
	if isRejected := response.Canceled; isRejected {
		return
	}

	w.id, w.createdAt, w.header = response.WatchId, response.Header.Revision, response.Header
	s.watches[w.id] = w
	if w.isBehind() {
		w.missed = w.createdAt
		s.awaitTurn(w)
	}
}

// end takes a cancellation, or the news that the position of a watch is compacted. etcd keeps such a watch until it is canceled.
func (s *stream) end(w *watch, response *pb.WatchResponse) {
	if w == nil {
		return
	}

	isCancellation := response.CompactRevision == 0
	if isCancellation {
		delete(s.watches, w.id)
	}
	if isCancellation || !w.hasEnded {
		s.queueNotice(response)
	}
	w.hasEnded = true
	s.leaveTurns(w)
}

func (s *stream) takeEvents(w *watch, response *pb.WatchResponse) {
	if w == nil || w.hasEnded {
		return
	}
	events := slices.DeleteFunc(response.Events, func(e *mvccpb.Event) bool { return e.Kv.ModRevision < w.next })
	if len(events) == 0 {
		return
	}

	w.header = response.Header
	first, last := events[0].Kv.ModRevision, events[len(events)-1].Kv.ModRevision
	switch {
	case w.isBehind():
		w.missed = max(w.missed, last)
	case w.queued != nil && s.queuedBytes > s.history.limits.QueueBytes && s.queuedResponses > s.history.limits.QueueResponses:
		w.next, w.missed = first, last
		s.awaitTurn(w)
	default:
		w.next, response.Events = last+1, events
		s.queueEvents(w, response)
	}
}

// queueEvents adds the events to the watch's last message if it can, because a message costs more than an event.
func (s *stream) queueEvents(w *watch, response *pb.WatchResponse) {
	s.queuedResponses++
	for _, event := range response.Events {
		s.queuedBytes += weigh(event)
	}

	if w.queued != nil && w.queued.epoch == s.epoch {
		w.queued.Header, w.queued.Events = response.Header, append(w.queued.Events, response.Events...)
		return
	}
	w.queued = &message{WatchResponse: response, watch: w, epoch: s.epoch}
	s.queue = append(s.queue, w.queued)
}

func (s *stream) queueNotice(response *pb.WatchResponse) {
	s.queue = append(s.queue, &message{WatchResponse: response})
	s.queuedNotices++
	s.epoch++
}

// admitsProgress reports whether a progress notice is true for the client. etcd also withholds one while a watch is behind.
func (s *stream) admitsProgress(notice *pb.WatchResponse) bool {
	revision := notice.Header.Revision
	if notice.WatchId != allWatches {
		w := s.watches[notice.WatchId]
		return w != nil && w.admitsProgress(revision)
	}

	for _, w := range s.watches {
		if !w.admitsProgress(revision) {
			return false
		}
	}
	return !slices.ContainsFunc(s.requested, (*watch).isBehind) // The notice can overtake the answer to a request.
}

func (s *stream) awaitTurn(w *watch) {
	s.behind = append(s.behind, w)
	watchesBehind.Add(1)
}

func (s *stream) leaveTurns(w *watch) {
	if i := slices.Index(s.behind, w); i >= 0 {
		s.behind = slices.Delete(s.behind, i, i+1)
		watchesBehind.Add(-1)
	}
}
