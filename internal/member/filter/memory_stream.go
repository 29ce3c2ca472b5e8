package filter

import (
	"errors"
	"sync"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
)

// messagePrefixBytes precede each gRPC message: a flag, and the length.
const messagePrefixBytes = 5

// MeterStream is a grpc.StreamServerInterceptor that must precede ServeStream. It charges the messages and watches of a stream to its caller.
func MeterStream(srv any, inner grpc.ServerStream, _ *grpc.StreamServerInfo, next grpc.StreamHandler) error {
	if body, ok := inner.Context().Value(pacedBodyKey{}).(*pacedBody); ok {
		inner = pacedStream{inner, body}
	}
	if c := callOf(inner.Context()); c != nil {
		inner = &meteredStream{ServerStream: inner, call: c, watches: map[int64]int64{}}
	}
	return next(srv, inner)
}

type meteredStream struct {
	grpc.ServerStream
	call *call

	mu      sync.Mutex
	pending []int64         // the cost of each watch that etcd has yet to create, or zero if it is refused
	watches map[int64]int64 // costs by watch ID
}

func (s *meteredStream) RecvMsg(message any) error {
	if err := s.ServerStream.RecvMsg(message); err != nil {
		return err
	}
	size := encodedSize(message)
	s.call.consume(messagePrefixBytes + size)
	if request, ok := message.(*pb.WatchRequest); ok && request.GetCreateRequest() != nil {
		cost := watchCost + 2*size // etcd copies the key.
		if !s.call.hold(cost) {
			s.call.share.load.countRefusal(memoryCheck)
			// etcd rejects an empty range, in the order of its other responses. The open watches continue.
			cost, request.RequestUnion = 0, &pb.WatchRequest_CreateRequest{CreateRequest: &pb.WatchCreateRequest{Key: []byte{1}, RangeEnd: []byte{1}}}
		}
		s.mu.Lock()
		defer s.mu.Unlock()
		s.pending = append(s.pending, cost)
	}
	return nil
}

// SendMsg waits before gRPC encodes a large message. Until then, all watches share one copy of an event.
func (s *meteredStream) SendMsg(message any) error {
	if response, ok := message.(*pb.WatchResponse); ok && (response.Created || response.Canceled) {
		s.trackWatch(response)
	}
	size := encodedSize(message)
	for size >= largeResponseBytes && !s.call.hasRoomForResponse() {
		if err := sleep(s.Context(), 10*responsePoll); err != nil {
			return err
		}
	}
	s.call.queue(size)
	return s.ServerStream.SendMsg(message)
}

func (s *meteredStream) trackWatch(response *pb.WatchResponse) {
	s.mu.Lock()
	defer s.mu.Unlock()
	switch {
	case response.Created && len(s.pending) > 0:
		cost := s.pending[0]
		if s.pending = s.pending[1:]; cost == 0 {
			response.CancelReason = errCallerMemory.Error()
		} else if response.Canceled {
			s.call.release(cost)
		} else {
			s.watches[response.WatchId] += cost
		}
	case response.CompactRevision == 0: // etcd keeps a compacted watch until its client cancels it.
		s.call.release(s.watches[response.WatchId])
		delete(s.watches, response.WatchId)
	}
}

// firstWatchTimeout is how long a caller without a user may take to request a watch on its stream.
const firstWatchTimeout = 5 * time.Second

// refuseStream returns the status that ends a stream whose opening is refused. If the caller has no user, it first rejects one watch
// as etcd does, because clients look there for the reason to log in again.
func (f *Filter) refuseStream(inner grpc.ServerStream, opening *request, refusal error) error {
	hasNoUser := errors.Is(refusal, opening.caller.refusal) && status.Code(refusal) != codes.Unavailable && !errors.Is(refusal, errAuthOff)
	if opening.method != watchMethod || !hasNoUser {
		return refusal
	}
	requested := make(chan bool, 1)
	go func() { // RecvMsg returns when the stream ends.
		request := &pb.WatchRequest{}
		requested <- inner.RecvMsg(request) == nil && request.GetCreateRequest() != nil
	}()
	select {
	case isCreate := <-requested:
		if !isCreate {
			return refusal
		}
	case <-time.After(firstWatchTimeout):
		return refusal
	}
	const noWatchID = -1 // clientv3.InvalidWatchID
	rejection := &pb.WatchResponse{Header: f.newHeader(), WatchId: noWatchID, Created: true, Canceled: true, CancelReason: refusal.Error()}
	if err := inner.SendMsg(rejection); err != nil {
		return err
	}
	// Any other code can deadlock etcd's Go client directly after a rejection. A client opens a new stream only for its remaining watches.
	return status.Error(codes.Unavailable, status.Convert(refusal).Message())
}
