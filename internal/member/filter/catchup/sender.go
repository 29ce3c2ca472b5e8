package catchup

import (
	"runtime"
	"slices"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/mvccpb"
	"google.golang.org/protobuf/encoding/protowire"

	"github.com/quorate/quorate/internal/member/filter/etcdrpc"
)

// maxYield limits how long a sender waits for the others. While the processors are busy, each of them may take a whole time slice.
const maxYield = 50 * time.Millisecond

// gap is the revisions from first to last, inclusive, that a watch must get from the history.
type gap struct {
	watch       *watch
	first, last int64
	header      *pb.ResponseHeader
}

// runSender alternates between the queue and one step of one watch that is behind, so that a long catch-up delays no other watch.
func (s *stream) runSender() error {
	for s.ctx.Err() == nil {
		messages, missing := s.takeWork()
		for _, m := range messages {
			if err := s.sendMessage(m); err != nil {
				return err
			}
		}

		if missing.watch != nil {
			if err := s.catchUp(missing); err != nil {
				return err
			}
			continue
		}
		select {
		case <-s.hasWork:
			s.history.yield()
		case <-s.ctx.Done():
		}
	}
	return s.ctx.Err()
}

// yield lets the senders that one write has woken begin one after another, each behind all other work of the process. So the next
// writes do not wait for a thousand responses, and their events can join those that are still queued.
func (h *History) yield() {
	select {
	case h.waking <- struct{}{}:
		runtime.Gosched()
		<-h.waking
	case <-time.After(maxYield):
	}
}

// takeWork empties the queue, and chooses a watch that is behind. Everything that precedes its gap is among the messages, or is sent.
func (s *stream) takeWork() (messages []*message, missing gap) {
	s.mu.Lock()
	defer s.mu.Unlock()

	messages = s.queue
	for _, m := range messages {
		if m.watch != nil {
			m.watch.queued = nil
		}
	}
	s.queue, s.queuedBytes, s.queuedResponses, s.queuedNotices = nil, 0, 0, 0
	signal(s.hasRoom)

	if len(s.behind) > 0 {
		w := s.behind[0]
		missing = gap{watch: w, first: w.next, last: w.missed, header: w.header}
	}
	return messages, missing
}

func (s *stream) sendMessage(m *message) error {
	if m.watch == nil {
		return s.ServerStream.SendMsg(m.WatchResponse)
	}
	return s.sendEvents(m.watch, m.WatchResponse, 0)
}

// catchUp sends a watch the next part of its gap.
func (s *stream) catchUp(missing gap) error {
	w := missing.watch
	found, err := s.history.read(s.ctx, s.turn, missing)
	if err != nil {
		return err
	}
	if !s.advance(missing, found) || len(found.events) == 0 {
		return nil
	}

	historyEvents.Add(float64(len(found.events)))
	if unseen := slices.IndexFunc(found.events, func(e *mvccpb.Event) bool { return e.Kv.ModRevision > w.createdAt }); unseen >= 0 {
		etcdEvents.Add(float64(unseen))
	} else {
		etcdEvents.Add(float64(len(found.events)))
	}

	response := newResponse(w, missing.header, found.through)
	response.Events = found.events
	return s.sendEvents(w, response, found.compacted)
}

// advance moves a watch past what was read for it, and reports whether that must be sent. It runs before the sending, so that a
// watch can return to the queue although its client is slower than the writes for a moment.
func (s *stream) advance(missing gap, found chunk) bool {
	s.mu.Lock()
	defer s.mu.Unlock()

	w := missing.watch
	if w.hasEnded {
		return false
	}
	if missing.first < found.compacted {
		response := newResponse(w, missing.header, 0)
		response.Canceled, response.CompactRevision = true, found.compacted
		s.end(w, response)
		return false
	}

	w.next = found.through + 1
	if s.leaveTurns(w); w.isBehind() {
		s.awaitTurn(w)
	}
	return true
}

// sendEvents sends the events of a response in parts of about Limits.ResponseBytes. The events of one revision stay together.
// compacted is the revision of the last compaction, if the events come from the history.
func (s *stream) sendEvents(w *watch, response *pb.WatchResponse, compacted int64) error {
	for {
		events := response.Events
		count, err := s.fill(w, events, compacted)
		if err != nil {
			return err
		}
		if count == len(events) {
			return s.sendFragments(w, response)
		}

		part := newResponse(w, response.Header, events[count-1].Kv.ModRevision)
		part.Events, response.Events = slices.Clone(events[:count]), events[count:]
		clear(events[:count]) // They may hold large previous values.
		if err := s.sendFragments(w, part); err != nil {
			return err
		}
	}
}

// fill returns how many of the events fit into one response, and gives those their previous values if the watch wants them.
func (s *stream) fill(w *watch, events []*mvccpb.Event, compacted int64) (count int, _ error) {
	bytes := 0
	for i, event := range events {
		revision := event.Kv.ModRevision
		if bytes >= s.history.limits.ResponseBytes && revision != events[i-1].Kv.ModRevision {
			return i, nil
		}

		if w.wantsPrevious && hasPrevious(event) && revision > compacted {
			previous, err := s.history.findPrevious(event.Kv.Key, revision)
			if err != nil {
				return 0, err
			}
			events[i] = &mvccpb.Event{Type: event.Type, Kv: event.Kv, PrevKv: previous} // Other watches may have the same event.
		}
		bytes += weigh(events[i])
	}
	return len(events), nil
}

// sendFragments sends a response, in the fragments that etcd would make if the watch wants them.
func (s *stream) sendFragments(w *watch, response *pb.WatchResponse) error {
	for w.wantsFragments {
		fragment := newResponse(w, response.Header, response.Header.Revision)
		fragment.Fragment = true
		count := countFitting(response.Events, s.history.limits.FragmentBytes-int(etcdrpc.EncodedSize(fragment)))
		if count == len(response.Events) {
			break
		}

		fragment.Events, response.Events = response.Events[:count], response.Events[count:]
		if err := s.ServerStream.SendMsg(fragment); err != nil {
			return err
		}
	}
	return s.ServerStream.SendMsg(response)
}

// countFitting returns how many of the events take less than this many bytes in a response. The first one always fits.
func countFitting(events []*mvccpb.Event, bytes int) int {
	const eventsField = 11 // in etcd's rpc.proto
	for i, event := range events {
		if bytes -= protowire.SizeTag(eventsField) + protowire.SizeBytes(int(etcdrpc.EncodedSize(event))); bytes <= 0 && i > 0 {
			return i
		}
	}
	return len(events)
}
