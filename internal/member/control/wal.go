package control

import (
	"context"
	"errors"
	"net/http"
	"time"

	"github.com/quorate/quorate/internal/lib/raftlog"
	"github.com/quorate/quorate/internal/member/memberapi"
)

const (
	// walTimeout limits the wait for other readers together with the scan, and again the response.
	walTimeout = 8 * time.Second
	// walPauseFactor is the pause after a scan, relative to its duration. All readers together use a quarter of a core.
	walPauseFactor = 3
)

// newWALHandler serves the write-ahead log to one reader at a time. Reading is no Task, so it never delays a stop or
// the operator, and it works while etcd does not run.
func (h *Handler) newWALHandler() http.HandlerFunc {
	slot := make(chan struct{}, 1)
	return func(w http.ResponseWriter, r *http.Request) {
		query, err := raftlog.ParseQuery(r.URL.Query())
		if err != nil {
			writeJSON(w, http.StatusBadRequest, memberapi.Refuse("", "The request cannot be read: %v.", err))
			return
		}
		ctx, cancel := context.WithTimeout(r.Context(), walTimeout)
		defer cancel()
		select {
		case slot <- struct{}{}:
		case <-ctx.Done():
			writeJSON(w, http.StatusTooManyRequests, memberapi.Refuse("", "Other clients are reading this log. Try again soon."))
			return
		}
		start := time.Now()
		page, err := h.readWAL(ctx, query)
		pause := walPauseFactor * time.Since(start)
		defer time.AfterFunc(pause, func() { <-slot }) // The slot also limits the responses in memory.
		_ = http.NewResponseController(w).SetWriteDeadline(time.Now().Add(walTimeout))
		h.writeResponse(w, r, page, err)
	}
}

func (h *Handler) readWAL(ctx context.Context, query raftlog.Query) (raftlog.Page, error) {
	page, err := raftlog.Read(ctx, h.Layout.WALDir(), query, h.readApplied)
	if h.View().Server != nil { // A record that etcd is writing looks torn or, for an instant, corrupt.
		if page.Corruption != "" {
			page, err = raftlog.Read(ctx, h.Layout.WALDir(), query, h.readApplied)
		}
		page.Torn = ""
	}
	switch {
	case errors.Is(err, raftlog.ErrNoLog):
		err = memberapi.Refuse("", "The volume has no log, because this member has not joined a cluster. Choose another member.")
	case errors.Is(err, context.DeadlineExceeded):
		err = memberapi.Refuse("", "The log was not read within %s. Ask for the latest entries, without a prefix.", walTimeout)
	}
	return page, err
}

func (h *Handler) readApplied() raftlog.Position {
	switch v := h.View(); {
	case v.Server != nil:
		return raftlog.Position{Index: v.Server.Server.AppliedIndex(), Term: v.Server.Server.Term()}
	case v.Database != nil:
		return raftlog.Position{Index: v.Database.Index, Term: v.Database.Term}
	default:
		return raftlog.Position{}
	}
}
