// Package queryserver answers the queries of package query from a store. It logs nothing, because more users can read the log
// of a Job than the archive.
package queryserver

import (
	"context"
	"encoding/hex"
	"encoding/json"
	"fmt"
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
)

const maxQueryBytes = 4 << 20

// Server answers queries about one store.
type Server struct {
	// NewReader returns a reader for a selection, which may be zero. With an error, that lacks keys, and only lists backups.
	NewReader func(backupformat.Selection) (job.Reader, error)
	// Store is that of the readers.
	Store     job.Store
	TokenHash string
	// IdleTimeout ends the Job of a plugin that was killed.
	IdleTimeout time.Duration

	// reading allows one query at a time to hold segments in memory.
	reading     sync.Mutex
	inventories job.Inventories
	// listings has a *listingCache for the text of each query.Archive.
	listings sync.Map
}

// clusterArchive answers one query about an archive. It lists the store again as the archive grows.
type clusterArchive struct {
	query.Archive
	Reader  job.Reader
	reading *sync.Mutex
	cache   *listingCache
}

func (s *Server) openArchive(archive query.Archive) (*clusterArchive, error) {
	if archive.Cluster == "" || len(archive.Timelines) == 0 {
		return nil, backupformat.BadRequest.Errorf("the query names no cluster or no timeline")
	}
	reader, err := s.NewReader(backupformat.Selection{})
	cache, _ := s.listings.LoadOrStore(fmt.Sprint(archive), &listingCache{})
	return &clusterArchive{archive, reader, &s.reading, cache.(*listingCache)}, err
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
	mux.Handle(query.PathPing, newHandler(s, func(context.Context, query.Request[any]) (bool, error) { return true, nil }))
	mux.Handle(query.PathCatalog, newHandler(s, s.readCatalog))
	mux.Handle(query.PathSelect, newHandler(s, s.checkRecovery))
	mux.Handle(query.PathLookAlikes, newHandler(s, s.findLookAlikes))
	mux.Handle(query.PathActivity, newArchiveHandler(s, (*clusterArchive).readActivity))
	mux.Handle(query.PathChanges, newArchiveHandler(s, (*clusterArchive).listChanges))
	mux.Handle(query.PathTimes, newArchiveHandler(s, (*clusterArchive).findTimes))
	mux.Handle(query.PathRevision, newArchiveHandler(s, (*clusterArchive).findRevision))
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

func newArchiveHandler[Q, A any](s *Server, answer func(*clusterArchive, context.Context, Q) (A, error)) http.HandlerFunc {
	return newHandler(s, func(ctx context.Context, r query.Request[Q]) (none A, _ error) {
		a, err := s.openArchive(r.Archive)
		if err != nil {
			return none, err
		}
		return answer(a, ctx, r.Query)
	})
}

func newHandler[Q, A any](s *Server, answer func(context.Context, query.Request[Q]) (A, error)) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		var q query.Request[Q]
		if body, err := io.ReadAll(http.MaxBytesReader(w, r.Body, maxQueryBytes)); err != nil || json.Unmarshal(body, &q) != nil {
			w.WriteHeader(http.StatusBadRequest)
			return
		}

		ctx, tracker := job.WithTracker(r.Context())
		done := make(chan query.Response[A])
		go func() {
			if a, err := answer(ctx, q); err != nil {
				done <- query.Response[A]{Reason: job.ReasonOf(err), Message: err.Error(), Advice: backupformat.AdviceOf(err)}
			} else {
				done <- query.Response[A]{Answer: a}
			}
		}()
		for {
			select {
			case response := <-done:
				_ = json.NewEncoder(w).Encode(response)
				return
			case <-time.After(query.ProgressInterval):
				if q.WithProgress {
					_ = json.NewEncoder(w).Encode(query.Response[any]{Progress: new(tracker.Progress(s.Store))})
				} else {
					_, _ = io.WriteString(w, "\n")
				}
				_ = http.NewResponseController(w).Flush()
			}
		}
	}
}
