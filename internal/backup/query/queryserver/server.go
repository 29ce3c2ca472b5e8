// Package queryserver answers the queries of package query from a store. It logs nothing, because more users can read the log
// of a Job than the archive.
package queryserver

import (
	"context"
	"encoding/hex"
	"encoding/json"
	"io"
	"net"
	"net/http"
	"sync"
	"time"

	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/backup/job"
	"github.com/quorate/quorate/internal/backup/query"
	"github.com/quorate/quorate/internal/backup/transfer"
	"github.com/quorate/quorate/internal/lib/bounds"
	"github.com/quorate/quorate/internal/lib/etcd"
)

const maxQueryBytes = 4 << 20

// Server answers queries about the archive of one cluster.
type Server struct {
	Reader job.Reader
	// Selection has the cluster, and the history that a merge keeps.
	Selection backupformat.Selection
	// Timelines has the current timeline, and then those that it supersedes. The segments of others are ignored.
	Timelines []etcd.ClusterID
	TokenHash string
	// CatchUp is how long a query waits for writes that the archiver has not stored yet.
	CatchUp time.Duration
	// IdleTimeout ends the Job of a plugin that was killed.
	IdleTimeout time.Duration

	// reading allows one query at a time to hold segments in memory.
	reading sync.Mutex
	cache   listingCache
}

// Serve answers queries until ctx is done, or none has had the token for IdleTimeout.
func (s *Server) Serve(ctx context.Context, listener net.Listener) error {
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	idle := time.AfterFunc(s.IdleTimeout, func() {
		cancel(backupformat.Interrupted.Errorf("kubectl quorate has not connected for %s. Check that kubectl port-forward works", s.IdleTimeout))
	})
	defer idle.Stop()
	mux := http.NewServeMux()
	mux.Handle(query.PathPing, newHandler(func(context.Context, any) (bool, error) { return true, nil }))
	mux.Handle(query.PathActivity, newHandler(s.readActivity))
	mux.Handle(query.PathChanges, newHandler(s.listChanges))
	mux.Handle(query.PathTimes, newHandler(s.findTimes))
	mux.Handle(query.PathRevision, newHandler(s.findRevision))
	mux.HandleFunc(query.PathSnapshot, s.serveSnapshot)
	server := &http.Server{ReadHeaderTimeout: 10 * time.Second, IdleTimeout: time.Minute, MaxHeaderBytes: bounds.MaxHeaderBytes}
	server.Handler = http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if token, _ := hex.DecodeString(r.Header.Get(query.TokenHeader)); len(token) != len(transfer.Token{}) || transfer.Token(token).Hash() != s.TokenHash {
			w.Header().Set("Connection", "close")
			w.WriteHeader(http.StatusForbidden)
			return
		}
		idle.Reset(s.IdleTimeout)
		mux.ServeHTTP(w, r)
	})
	context.AfterFunc(ctx, func() { _ = server.Close() })
	cancel(server.Serve(listener))
	return context.Cause(ctx)
}

func newHandler[Q, A any](answer func(context.Context, Q) (A, error)) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		var q Q
		if body, err := io.ReadAll(http.MaxBytesReader(w, r.Body, maxQueryBytes)); err != nil || json.Unmarshal(body, &q) != nil {
			w.WriteHeader(http.StatusBadRequest)
			return
		}
		done := make(chan query.Response[A])
		go func() {
			if a, err := answer(r.Context(), q); err != nil {
				done <- query.Response[A]{Reason: job.ReasonOf(err), Message: err.Error()}
			} else {
				done <- query.Response[A]{Answer: a}
			}
		}()
		for {
			select {
			case response := <-done:
				_ = json.NewEncoder(w).Encode(response)
				return
			case <-time.After(query.KeepAliveInterval):
				_, _ = io.WriteString(w, "\n")
				_ = http.NewResponseController(w).Flush()
			}
		}
	}
}
