package filter

import (
	"cmp"
	"context"
	"encoding/binary"
	"io"
	"net/http"
	"slices"
	"sync"

	"google.golang.org/grpc"

	"github.com/quorate/quorate/internal/member/clientconn"
	"github.com/quorate/quorate/internal/member/filter/authn"
	"github.com/quorate/quorate/internal/member/filter/etcdrpc"
	"github.com/quorate/quorate/internal/member/filter/membudget"
)

// jsonMethods are the methods of the JSON API that screen treats specially.
var jsonMethods = map[string]string{
	"/v3/auth/authenticate": etcdrpc.LoginMethod, "/v3/watch": etcdrpc.WatchMethod, "/v3/lease/keepalive": etcdrpc.KeepAliveMethod,
	"/v3/kv/range": etcdrpc.RangeMethod, "/v3/kv/txn": etcdrpc.TxnMethod,
}

// WrapScreen finds the caller of an HTTP request, and charges it for the request, its body and its response. It must enclose the
// other wrappers.
func (f *Filter) WrapScreen(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		isGRPC, method, tokenHeaders := IsGRPC(r), r.URL.Path, authn.GRPCTokenHeaders
		if !isGRPC {
			method, tokenHeaders = cmp.Or(jsonMethods[method], method), authn.HTTPTokenHeaders
		}
		id := authn.TakeIdentity(clientconn.FromContext(r.Context()), method, tokenHeaders, r.Header.Values, r.Header.Del)
		if IsJSON(r) {
			id.CommonName, id.HasCertificate = "", false
		}
		c, err := f.screen(r.Context(), id, method, r.Header, membudget.HTTPCallCost)
		defer c.End()
		c.IsJSON = !isGRPC
		if c.IsLimited() && r.ProtoMajor == 2 { // Otherwise the server would wait for the client's window after the charge has ended.
			defer func() { _ = http.NewResponseController(w).Flush() }()
		}
		if err != nil {
			WriteRefusal(w, r, err)
			return
		}
		if r = r.WithContext(c); isGRPC { // Behind an HTTP server, gRPC ignores the ServerOptions for headers and flow control.
			cleanMetadata(&c.Caller, r.Header.Values, r.Header.Del)
			r = paceBody(r, f.maxMessageBytes())
		}
		if !c.IsLimited() && !returnsKeys(method) {
			next.ServeHTTP(w, r)
			return
		}
		r.Body = meteredBody{r.Body, c}
		if next.ServeHTTP(meteredResponse{cancelableResponse{w, c}, c}, r); c.IsRefused() {
			w.Header().Del("Grpc-Status")
			w.Header().Del("Grpc-Message")
			WriteRefusal(w, r, membudget.ErrShareFull)
		}
	})
}

type meteredBody struct {
	io.ReadCloser
	call *membudget.Call
}

func (b meteredBody) Read(p []byte) (int, error) {
	n, err := b.ReadCloser.Read(p)
	if b.call.Received(n); b.call.IsRefused() {
		return 0, membudget.ErrShareFull
	}
	return n, err
}

type meteredResponse struct {
	cancelableResponse
	call *membudget.Call
}

// Write writes in pieces, so that a large response is seen to move.
func (w meteredResponse) Write(b []byte) (written int, _ error) {
	const pieceBytes = 32 << 10
	for piece := range slices.Chunk(b, pieceBytes) {
		n, err := w.cancelableResponse.Write(piece)
		if w.call.Sent(len(piece)); err != nil {
			return written + n, err
		}
		written += n
	}
	return written, nil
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
