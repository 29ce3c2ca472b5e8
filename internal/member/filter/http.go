package filter

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"io"
	"net/http"
	"slices"
	"strconv"
	"strings"

	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/peer"
	"google.golang.org/grpc/status"
)

// IsGRPC reports whether a request to an HTTP server is a gRPC call.
func IsGRPC(r *http.Request) bool {
	return r.ProtoMajor == 2 && strings.HasPrefix(r.Header.Get("Content-Type"), "application/grpc")
}

// IsJSONStream reports whether the body of a request to the JSON API may have more than one message.
func IsJSONStream(r *http.Request) bool {
	return r.URL.Path == "/v3/watch" || r.URL.Path == "/v3/lease/keepalive"
}

// WrapGRPC is for a gRPC server behind an HTTP server, which ignores the ServerOptions for headers and flow control.
func (f *Filter) WrapGRPC(next http.Handler) http.Handler {
	const overhead = 512 << 10 // etcd's gRPC server accepts that much more than max-request-bytes.
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if slices.ContainsFunc(r.Header.Values(rpctypes.MetadataClientAPIVersionKey), isUnknownAPIVersion) {
			r.Header.Del(rpctypes.MetadataClientAPIVersionKey)
		}
		next.ServeHTTP(w, paceBody(r, int(f.etcd.Cfg.MaxRequestBytes)+overhead))
	})
}

// WrapEndpoints runs the checks for the HTTP endpoints outside the JSON API, such as /metrics.
func (f *Filter) WrapEndpoints(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		ctx := contextWithToken(r)
		if r.TLS != nil {
			ctx = peer.NewContext(ctx, &peer.Peer{AuthInfo: credentials.TLSInfo{State: *r.TLS}})
		}
		endpoint, _, _ := strings.Cut(strings.TrimPrefix(r.URL.Path, "/"), "/") // /readyz has a path for each of its checks.
		if err := f.admit(f.newRequest(ctx, "/"+endpoint, nil, f.identify(ctx, ""))); err != nil {
			WriteRefusal(w, r, err)
			return
		}
		next.ServeHTTP(w, r)
	})
}

// WrapAnonymous applies the limits before a login to each request of an HTTP server, before its body is read.
func (f *Filter) WrapAnonymous(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if conn := f.conns.Find(r.Context()); conn.IsLimited() {
			grpcMethod := ""
			if IsGRPC(r) {
				grpcMethod = r.URL.Path
			}
			end, err := f.screen(conn, grpcMethod, TokenOf(r))
			if err != nil {
				WriteRefusal(w, r, err)
				return
			}
			defer end()
		}
		next.ServeHTTP(w, r)
	})
}

// TokenOf returns the token of a gRPC, JSON or WebSocket request, or "".
func TokenOf(r *http.Request) string {
	_, webSocketToken, _ := strings.Cut(r.Header.Get("Sec-WebSocket-Protocol"), "Bearer,")
	return cmp.Or(r.Header.Get("Token"), r.Header.Get("Grpc-Metadata-Token"), r.Header.Get("Authorization"), strings.TrimSpace(webSocketToken))
}

func contextWithToken(r *http.Request) context.Context {
	if token := TokenOf(r); token != "" {
		return metadata.NewIncomingContext(r.Context(), metadata.Pairs(rpctypes.TokenFieldNameGRPC, token))
	}
	return r.Context()
}

// WrapJSON bounds each message of the JSON API before the gateway decodes it. The gateway then calls the gRPC server, where
// the checks run. etcd's gateway decodes a body of any size.
//
// Affects: 3.5, 3.6 and 3.7.
func (f *Filter) WrapJSON(gateway http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.ContentLength >= 0 && r.ContentLength <= MaxAnonymousBytes {
			gateway.ServeHTTP(w, r)
			return
		}
		c := f.identify(contextWithToken(r), "")
		ctx, cancel := context.WithCancelCause(r.Context())
		defer cancel(nil)
		body := &limitedJSON{
			ReadCloser: r.Body, refuse: func(err error) { cancel(refusedBody{err}) },
			isStream: IsJSONStream(r),
			// Base64 adds a third, and the names of fields add more.
			maxBytes: 2*int(f.etcd.Cfg.MaxRequestBytes) + MaxHeaderBytes, maxValues: 4 * f.maxElements(),
		}
		if c.refusal != nil {
			body.maxBytes = MaxAnonymousBytes
		}
		r = r.WithContext(ctx)
		r.Body = body
		gateway.ServeHTTP(cancelableResponse{w, ctx}, r)
		if refused, ok := errors.AsType[refusedBody](context.Cause(ctx)); ok {
			load := f.loads.find(c)
			load.requests.Inc()
			load.countRefusal(sizeCheck)
			if c.refusal != nil && r.URL.Path != "/v3/auth/authenticate" {
				refused.error = c.refusal // A client with an expired token must log in again.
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
		if j.depth--; j.depth == 0 && j.isStream {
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
