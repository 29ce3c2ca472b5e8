package member

import (
	"context"
	"fmt"
	"sync"
	"testing"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	clientv3 "go.etcd.io/etcd/client/v3"
	"google.golang.org/grpc"
)

// recordedStream is a stream of watches. It records their events, and checks what etcd guarantees about the order of responses.
type recordedStream struct {
	t       *testing.T
	stream  pb.Watch_WatchClient
	answers chan string // to the requests for a watch

	// paused is held while the client does not read.
	paused   sync.Mutex
	isPaused bool

	mu       sync.Mutex
	watches  []*recordedWatch // by ID
	progress int64            // of the whole stream
}

type recordedWatch struct {
	// log has the events, and the compaction that has ended them.
	log []string
	// complete is the revision up to which the server has said that all events are sent.
	complete                         int64
	isCompacted, isCanceled, isEnded bool
}

func openRecordedStream(t *testing.T, conn *grpc.ClientConn) *recordedStream {
	ctx, cancel := context.WithCancel(context.Background())
	stream, err := pb.NewWatchClient(conn).Watch(ctx)
	must(t, err)
	s := &recordedStream{t: t, stream: stream, answers: make(chan string, 1)}

	var reader sync.WaitGroup
	t.Cleanup(func() { cancel(); s.resume(); reader.Wait() })
	reader.Go(func() {
		defer close(s.answers)
		for {
			response, err := stream.Recv()
			if err != nil {
				return
			}
			s.paused.Lock()
			s.record(response)
			s.paused.Unlock()
		}
	})
	return s
}

func (s *recordedStream) record(response *pb.WatchResponse) {
	s.mu.Lock()
	defer s.mu.Unlock()

	switch revision := response.Header.Revision; {
	case response.Created:
		if !response.Canceled {
			s.watches = append(s.watches, &recordedWatch{})
		}
		s.answers <- fmt.Sprintf("ID %d at revision %d, reason %q", response.WatchId, revision, response.CancelReason)
	case response.WatchId == clientv3.InvalidWatchID:
		s.progress = revision
		for id, w := range s.watches {
			if !w.isEnded && revision < w.complete {
				s.t.Errorf("watch %d is complete up to revision %d, and then gets a progress notice for %d", id, w.complete, revision)
			}
			w.complete = revision
		}
	case response.CompactRevision != 0:
		w := s.watches[response.WatchId]
		w.log, w.isCompacted = append(w.log, fmt.Sprint("compacted at ", response.CompactRevision, ", canceled ", response.Canceled)), true
	case response.Canceled:
		s.watches[response.WatchId].isEnded = true
	default:
		s.recordEvents(response)
	}
}

func (s *recordedStream) recordEvents(response *pb.WatchResponse) {
	w := s.watches[response.WatchId]
	for _, event := range response.Events {
		if revision := event.Kv.ModRevision; revision <= w.complete || revision > response.Header.Revision || w.isEnded {
			s.t.Errorf("watch %d is complete up to revision %d, and gets revision %d in a response of %d",
				response.WatchId, w.complete, revision, response.Header.Revision)
		}
		w.log = append(w.log, fmt.Sprint(event.Type, " ", describeKey(event.Kv), " after ", describeKey(event.PrevKv)))
	}
	if !response.Fragment {
		w.complete = response.Events[len(response.Events)-1].Kv.ModRevision
	}
}

func (s *recordedStream) togglePause() {
	if s.isPaused = !s.isPaused; s.isPaused {
		s.paused.Lock()
	} else {
		s.paused.Unlock()
	}
}

func (s *recordedStream) resume() {
	if s.isPaused {
		s.togglePause()
	}
}

// create returns the answer of the server.
func (s *recordedStream) create(create *pb.WatchCreateRequest) string {
	s.resume()
	must(s.t, s.stream.Send(&pb.WatchRequest{RequestUnion: &pb.WatchRequest_CreateRequest{CreateRequest: create}}))
	select {
	case answer := <-s.answers:
		return answer
	case <-time.After(time.Minute):
		s.t.Fatalf("the watch %v gets no answer", create)
		return ""
	}
}

func (s *recordedStream) requestProgress() {
	must(s.t, s.stream.Send(&pb.WatchRequest{RequestUnion: &pb.WatchRequest_ProgressRequest{ProgressRequest: &pb.WatchProgressRequest{}}}))
}

// cancel returns once the watch has ended.
func (s *recordedStream) cancel(id int64) {
	s.mu.Lock()
	w := s.watches[id]
	wasCanceled := w.isCanceled
	w.isCanceled = true
	s.mu.Unlock()

	if !wasCanceled {
		must(s.t, s.stream.Send(&pb.WatchRequest{RequestUnion: &pb.WatchRequest_CancelRequest{CancelRequest: &pb.WatchCancelRequest{WatchId: id}}}))
	}
	waitFor(s.t, "the end of a canceled watch", func() bool {
		s.mu.Lock()
		defer s.mu.Unlock()
		return w.isEnded
	})
}

// awaitRevision returns the log of each watch since the last call, once all have reached the revision. It cancels those that are
// compacted, as clients do.
func (s *recordedStream) awaitRevision(revision int64) (logs [][]string) {
	s.resume()
	waitFor(s.t, fmt.Sprint("a progress notice for revision ", revision), func() bool {
		compacted, progress := s.findCompacted()
		for _, id := range compacted {
			s.cancel(id)
		}
		s.requestProgress()
		return progress == revision
	})

	s.mu.Lock()
	defer s.mu.Unlock()
	for _, w := range s.watches {
		logs, w.log = append(logs, w.log), nil
	}
	return logs
}

func (s *recordedStream) findCompacted() (ids []int64, progress int64) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for id, w := range s.watches {
		if w.isCompacted && !w.isCanceled {
			ids = append(ids, int64(id))
		}
	}
	return ids, s.progress
}
