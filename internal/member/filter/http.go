package filter

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"io"
	"net/http"
	"strconv"
	"strings"

	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/quorate/quorate/internal/member/filter/etcdrpc"
	"github.com/quorate/quorate/internal/member/filter/membudget"
)

// IsGRPC reports whether a request to an HTTP server is a gRPC call.
func IsGRPC(r *http.Request) bool {
	return r.ProtoMajor == 2 && strings.HasPrefix(r.Header.Get("Content-Type"), "application/grpc")
}

// IsJSON reports whether a request is for the JSON API.
func IsJSON(r *http.Request) bool { return !IsGRPC(r) && strings.HasPrefix(r.URL.Path, "/v3/") }

// IsJSONStream reports whether the body of a request to the JSON API may have more than one message.
func IsJSONStream(r *http.Request) bool {
	return r.URL.Path == "/v3/watch" || r.URL.Path == "/v3/lease/keepalive"
}

// WrapEndpoints runs the checks for the HTTP endpoints outside the JSON API, such as /metrics.
func (f *Filter) WrapEndpoints(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		endpoint, _, _ := strings.Cut(strings.TrimPrefix(r.URL.Path, "/"), "/") // /readyz has a path for each of its checks.
		if err := f.admit(f.newRequest(r.Context(), "/"+endpoint, nil)); err != nil {
			WriteRefusal(w, r, err)
			return
		}
		next.ServeHTTP(w, r)
	})
}

// gatewayCallKey is the metadata with the ID of the request on whose behalf the JSON gateway calls. It is all that the gateway
// passes on of the caller.
const gatewayCallKey = "quorate-call"

// WrapJSON bounds and charges each message of the JSON API before the gateway decodes it. The gateway then calls the gRPC server,
// where the checks run. etcd's gateway decodes a body of any size.
//
// Affects: etcd 3.5, 3.6 and 3.7.
// Tests: TestHostileClient/large_messages.
func (f *Filter) WrapJSON(gateway http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		call, id := membudget.CallOf(r.Context()), strconv.FormatUint(f.lastCallID.Add(1), 10)
		f.httpCalls.Store(id, call)
		defer f.httpCalls.Delete(id)
		r.Header.Set("Grpc-Metadata-"+gatewayCallKey, id)
		ctx, cancel := context.WithCancelCause(r.Context())
		defer cancel(nil)
		body := &limitedJSON{
			ReadCloser: r.Body, call: call, refuse: func(err error) { cancel(refusedBody{err}) }, isStream: IsJSONStream(r),
			// Base64 adds a third, and the names of fields add more.
			maxBytes: 2*int(f.etcd.Cfg.MaxRequestBytes) + MaxHeaderBytes, maxValues: 4 * f.maxElements(),
		}
		c := call.Caller
		if r.ContentLength < 0 || r.ContentLength > MaxStrangerBytes {
			c = f.identify(ctx, "")
		}
		if c.Refusal != nil {
			body.maxBytes = MaxStrangerBytes
		}
		r = r.WithContext(ctx)
		r.Body = body
		gateway.ServeHTTP(cancelableResponse{w, ctx}, r)
		if refused, ok := errors.AsType[refusedBody](context.Cause(ctx)); ok {
			load := f.loads.find(&c)
			load.requests.Inc()
			load.countRefusal(sizeCheck)
			if c.Refusal != nil && jsonMethods[r.URL.Path] != etcdrpc.LoginMethod {
				refused.error = c.Refusal // A client with an expired token must log in again.
			}
			WriteRefusal(w, r, refused.error)
		}
	})
}

// refusedBody is the cause of canceling a request whose body exceeds a limit.
type refusedBody struct{ error }

// cancelableResponse drops the gateway's response once the request is canceled, because it would not name the cause.
type cancelableResponse struct {
	http.ResponseWriter
	ctx context.Context
}

func (w cancelableResponse) WriteHeader(code int) {
	if w.ctx.Err() == nil {
		w.ResponseWriter.WriteHeader(code)
	}
}

func (w cancelableResponse) Write(b []byte) (int, error) {
	if w.ctx.Err() != nil {
		return len(b), nil
	}
	return w.ResponseWriter.Write(b)
}

func (w cancelableResponse) Flush() {
	if w.ctx.Err() == nil {
		_ = http.NewResponseController(w.ResponseWriter).Flush()
	}
}

// maxJSONDepth admits maxTxnDepth: each level is an object with a list of objects, and the last one holds a request.
const maxJSONDepth = 3*maxTxnDepth + 1

// limitedJSON is a body that fails once a message is too long, too deep, or has too many values. It only finds the ends of
// strings and messages, and leaves the syntax to the decoder.
type limitedJSON struct {
	io.ReadCloser
	call                *membudget.Call
	refuse              func(error)
	maxBytes, maxValues int
	isStream            bool // the limits apply to each message instead of the whole body

	bytes, values, depth int
	inString, escaped    bool
	err                  error
}

func (j *limitedJSON) Read(b []byte) (int, error) {
	if j.err != nil {
		return 0, j.err
	}
	n, err := j.ReadCloser.Read(b)
	for _, c := range b[:n] {
		if j.err = j.scan(c); j.err != nil {
			j.refuse(j.err)
			return 0, j.err
		}
	}
	return n, err
}

func (j *limitedJSON) scan(c byte) error {
	if j.bytes++; j.bytes > j.maxBytes {
		return rpctypes.ErrGRPCRequestTooLarge
	}
	if j.inString {
		j.inString, j.escaped = j.escaped || c != '"', !j.escaped && c == '\\'
		return nil
	}
	switch c {
	case '"':
		j.inString = true
	case ',':
		j.values++
	case '{', '[':
		j.depth++
		j.values++
	case '}', ']':
		if j.depth--; j.depth == 0 && !j.call.ChargeDecoded(int64(j.bytes+j.values*membudget.ElementCost/2)) { // An empty element counts as two values.
			return membudget.ErrShareFull
		}
		if j.depth == 0 && j.isStream {
			j.bytes, j.values = 0, 0
		}
	}
	if j.depth > maxJSONDepth || j.values > j.maxValues {
		return rpctypes.ErrGRPCTooManyOps
	}
	return nil
}

var httpStatuses = map[codes.Code]int{
	codes.Unauthenticated: http.StatusUnauthorized, codes.PermissionDenied: http.StatusForbidden,
	codes.ResourceExhausted: http.StatusTooManyRequests, codes.Unavailable: http.StatusServiceUnavailable,
}

// WriteRefusal responds with a gRPC status, in the protocol of the request.
func WriteRefusal(w http.ResponseWriter, r *http.Request, err error) {
	s := status.Convert(err)
	if IsGRPC(r) {
		w.Header().Set("Content-Type", "application/grpc")
		w.WriteHeader(http.StatusOK)
		w.Header().Set(http.TrailerPrefix+"Grpc-Status", strconv.Itoa(int(s.Code())))
		w.Header().Set(http.TrailerPrefix+"Grpc-Message", s.Message())
		return
	}
	w.Header().Set("Content-Type", "application/json")
	w.WriteHeader(cmp.Or(httpStatuses[s.Code()], http.StatusBadRequest))
	_ = json.NewEncoder(w).Encode(map[string]any{"code": int(s.Code()), "error": s.Message(), "message": s.Message()})
}
