package filter

import (
	"cmp"
	"context"
	"encoding/binary"
	"io"
	"net/http"
	"sync"

	"google.golang.org/grpc"

	"github.com/quorate/quorate/internal/member/clientconn"
)

// jsonMethods are the methods of the JSON API that screen treats specially.
var jsonMethods = map[string]string{"/v3/auth/authenticate": loginMethod, "/v3/watch": watchMethod, "/v3/lease/keepalive": keepAliveMethod}

// WrapScreen finds the caller of an HTTP request, and charges it for the request, its body and its response. It must enclose the
// other wrappers.
func (f *Filter) WrapScreen(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		isGRPC, method, tokenHeaders := IsGRPC(r), r.URL.Path, grpcTokenHeaders
		if !isGRPC {
			method, tokenHeaders = cmp.Or(jsonMethods[method], method), httpTokenHeaders
		}
		id := takeIdentity(clientconn.FromContext(r.Context()), method, tokenHeaders, r.Header.Values, r.Header.Del)
		if IsJSON(r) {
			id.commonName, id.hasCertificate = "", false
		}
		c, err := f.screen(r.Context(), id, method, r.Header, httpCallCost)
		defer c.End()
		if c.isLimited() && r.ProtoMajor == 2 { // Otherwise the server would wait for the client's window after the charge has ended.
			defer func() { _ = http.NewResponseController(w).Flush() }()
		}
		if err != nil {
			WriteRefusal(w, r, err)
			return
		}
		if r = r.WithContext(c); isGRPC { // Behind an HTTP server, gRPC ignores the ServerOptions for headers and flow control.
			cleanMetadata(&c.caller, r.Header.Values, r.Header.Del)
			r = paceBody(r, f.maxMessageBytes())
		}
		if !c.isLimited() {
			next.ServeHTTP(w, r)
			return
		}
		r.Body = meteredBody{r.Body, c}
		if next.ServeHTTP(meteredResponse{cancelableResponse{w, c}, c}, r); c.refused.Load() {
			w.Header().Del("Grpc-Status")
			w.Header().Del("Grpc-Message")
			WriteRefusal(w, r, errCallerMemory)
		}
	})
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

// messagePrefixBytes precede each gRPC message: a flag, and the length.
const messagePrefixBytes = 5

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
