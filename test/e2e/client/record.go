package main

import (
	"encoding/json"
	"fmt"
	"net/http"
	"path/filepath"
	"strings"
	"sync"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
)

// operation is one attempt, as test/linearizability reads it.
type operation struct {
	Kind        string `json:"kind"`
	Write       int    `json:"write,omitempty"` // sequence number of the write that this attempt belongs to
	Key         string `json:"key"`
	Value       string `json:"value,omitempty"`
	Call        int64  `json:"call"` // nanoseconds since 1970, monotonic within the pod
	Return      int64  `json:"return"`
	Revision    int64  `json:"revision,omitempty"`
	ModRevision int64  `json:"modRevision,omitempty"`
	Version     int64  `json:"version,omitempty"`
	Member      uint64 `json:"member,omitempty"`
	Error       string `json:"error,omitempty"`
}

// recorder collects the history of operations.
type recorder struct {
	start time.Time

	mu            sync.Mutex
	operations    []operation
	ackedWrites   int
	lastMemberID  uint64 // the member that acknowledged the last write
	skippedWrites int
}

// nowNanos returns Unix nanoseconds from the monotonic clock, so that clock adjustments have no effect.
func (r *recorder) nowNanos() int64 { return r.start.UnixNano() + int64(time.Since(r.start)) }

func (r *recorder) add(o operation, err error) {
	if o.Call == 0 { // the client could not be created, so no request was sent
		return
	}
	if err != nil {
		o.Error = summarizeError(err)
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.operations = append(r.operations, o)
	if o.Kind == "put" && err == nil {
		r.ackedWrites++
		r.lastMemberID = o.Member
	}
}

// recordSkip counts a write that was skipped because too many were in flight.
func (r *recorder) recordSkip() {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.skippedWrites++
}

// summarizeError returns the gRPC code, if any, and the message, truncated to 120 bytes.
func summarizeError(err error) string {
	text := err.Error()
	if s, ok := status.FromError(err); ok && s.Code() != codes.Unknown {
		text = s.Code().String() + ": " + s.Message()
	}
	if len(text) > 120 {
		text = text[:120]
	}
	return text
}

func isTimeout(err error) bool {
	return status.Code(err) == codes.DeadlineExceeded || strings.Contains(err.Error(), "request timed out")
}

// serve serves the HTTP API that tests use:
//   - GET /acked returns the number of acknowledged writes.
//   - GET /member returns the ID of the member that acknowledged the last write.
//   - GET /tls/FILE returns the currently mounted ca.crt or tls.crt, never the key.
//   - POST /redial reopens every connection, which simulates new clients.
//   - POST /stop waits for the operations in flight and returns the history.
func (r *recorder) serve(address, dir string, redial, stop func()) error {
	mux := http.NewServeMux()
	for _, file := range []string{"ca.crt", "tls.crt"} {
		mux.HandleFunc("GET /tls/"+file, func(w http.ResponseWriter, request *http.Request) {
			http.ServeFile(w, request, filepath.Join(dir, file))
		})
	}
	mux.HandleFunc("GET /member", func(w http.ResponseWriter, _ *http.Request) {
		r.mu.Lock()
		defer r.mu.Unlock()
		if r.lastMemberID != 0 {
			fmt.Fprintf(w, "%x\n", r.lastMemberID)
		}
	})
	mux.HandleFunc("POST /redial", func(http.ResponseWriter, *http.Request) { redial() })
	mux.HandleFunc("GET /acked", func(w http.ResponseWriter, _ *http.Request) {
		r.mu.Lock()
		defer r.mu.Unlock()
		fmt.Fprintln(w, r.ackedWrites)
	})
	mux.HandleFunc("POST /stop", func(w http.ResponseWriter, _ *http.Request) {
		stop()
		r.mu.Lock()
		defer r.mu.Unlock()
		_ = json.NewEncoder(w).Encode(map[string]any{"skipped": r.skippedWrites, "operations": r.operations})
	})
	server := &http.Server{Addr: address, Handler: mux, ReadHeaderTimeout: 10 * time.Second}
	return server.ListenAndServe()
}
