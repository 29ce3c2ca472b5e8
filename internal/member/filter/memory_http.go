package filter

import (
	"context"
	"encoding/binary"
	"io"
	"net/http"
	"strconv"
	"sync"

	"google.golang.org/grpc"
	"google.golang.org/grpc/metadata"
)

// gatewayCallKey is the metadata with the ID of the request on whose behalf the JSON gateway calls.
const gatewayCallKey = "quorate-call"

// WrapMemory charges an HTTP request, its body and its response to the caller.
func (f *Filter) WrapMemory(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		r.Header.Del("Grpc-Metadata-" + gatewayCallKey)
		isRenewal := r.URL.Path == keepAliveMethod || r.URL.Path == "/v3/lease/keepalive"
		c, err := f.beginCall(r.Context(), f.conns.Find(r.Context()), r.Header, TokenOf(r), httpCallCost, isRenewal)
		if err != nil {
			WriteRefusal(w, r, err)
			return
		}
		if c == nil {
			next.ServeHTTP(w, r)
			return
		}
		defer c.End()
		id := strconv.FormatUint(f.lastCallID.Add(1), 10)
		f.httpCalls.Store(id, c)
		defer f.httpCalls.Delete(id)
		r = r.WithContext(c)
		r.Header.Set("Grpc-Metadata-"+gatewayCallKey, id)
		r.Body = meteredBody{r.Body, c}
		if next.ServeHTTP(meteredResponse{cancelableResponse{w, c}, c}, r); c.refused.Load() {
			w.Header().Del("Grpc-Status")
			w.Header().Del("Grpc-Message")
			WriteRefusal(w, r, errCallerMemory)
		}
	})
}

// joinHTTPCall gives a call of the JSON gateway the charges of its HTTP request.
func (f *Filter) joinHTTPCall(ctx context.Context, headers metadata.MD) context.Context {
	for _, id := range headers[gatewayCallKey] {
		if c, ok := f.httpCalls.Load(id); ok {
			return context.WithValue(ctx, callKey{}, c)
		}
	}
	return ctx
}

type meteredBody struct {
	io.ReadCloser
	call *call
}

func (b meteredBody) Read(p []byte) (int, error) {
	n, err := b.ReadCloser.Read(p)
	if b.call.Received(n); b.call.refused.Load() {
		return 0, errCallerMemory
	}
	return n, err
}

type meteredResponse struct {
	cancelableResponse
	call *call
}

func (w meteredResponse) Write(b []byte) (int, error) {
	defer w.call.Sent(len(b))
	return w.cancelableResponse.Write(b)
}

// pacedBody is the body of a gRPC call that stays at most one message ahead of its handler. Behind an HTTP server, gRPC reads
// a body into a buffer without a limit, so flow control would never hold the client back.
type pacedBody struct {
	body     io.ReadCloser
	maxBytes int
	turn     chan struct{} // holds a value if the next message may be read
	closed   chan struct{}
	close    func()

	remaining int // bytes of the current message
}

type pacedBodyKey struct{}

func paceBody(r *http.Request, maxBytes int) *http.Request {
	b := &pacedBody{body: r.Body, maxBytes: maxBytes, turn: make(chan struct{}, 1), closed: make(chan struct{})}
	b.close = sync.OnceFunc(func() { close(b.closed) })
	b.turn <- struct{}{}
	r = r.WithContext(context.WithValue(r.Context(), pacedBodyKey{}, b))
	r.Body = b
	return r
}

// Read fills p as far as the message goes, because gRPC keeps a whole buffer for each read. p must fit a prefix.
func (b *pacedBody) Read(p []byte) (int, error) {
	if b.remaining > b.maxBytes { // gRPC refuses the message by its prefix.
		<-b.closed
		return 0, io.EOF
	}
	if b.remaining > 0 {
		n, err := io.ReadFull(b.body, p[:min(len(p), b.remaining)])
		b.remaining -= n
		return n, err
	}
	n, err := io.ReadFull(b.body, p[:messagePrefixBytes]) // A unary call needs the end of the body, and has no second turn.
	if err != nil {
		return n, err
	}
	b.remaining = int(binary.BigEndian.Uint32(p[1:]))
	select {
	case <-b.turn:
		return n, nil
	case <-b.closed:
		return 0, io.EOF
	}
}

func (b *pacedBody) Close() error {
	b.close()
	return b.body.Close()
}

// pacedStream gives the body a turn for each message that the handler takes.
type pacedStream struct {
	grpc.ServerStream
	body *pacedBody
}

func (s pacedStream) RecvMsg(message any) error {
	err := s.ServerStream.RecvMsg(message)
	select {
	case s.body.turn <- struct{}{}:
	default:
	}
	return err
}
