package control

import (
	"context"
	"encoding/json"
	"errors"
	"net/http"
	"net/url"
	"regexp"
	"strconv"
	"time"

	"github.com/quorate/quorate/internal/lib/bounds"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/member/memberapi"
)

// recordsTimeout limits the wait for another reader together with the read, and again the response.
const recordsTimeout = 30 * time.Second

// archiveReasonPattern admits only what can be the reason of a condition.
var archiveReasonPattern = regexp.MustCompile(`^[A-Za-z]{0,64}$`)

// checksumPattern admits a records.AuthChecksum, or none.
var checksumPattern = regexp.MustCompile(`^[0-9a-f]{0,64}$`)

// newRecordsHandler serves records to one reader at a time. Reading is no Task, so it never delays a stop or the operator.
func (h *Handler) newRecordsHandler() http.HandlerFunc {
	slot := make(chan struct{}, 1)
	return func(w http.ResponseWriter, r *http.Request) {
		query := r.URL.Query()
		if query.Has("status") {
			h.receiveArchiveStatus(w, query.Get("status"))
			return
		}
		req, err := parseRecordsRequest(query)
		if err != nil {
			writeJSON(w, http.StatusBadRequest, memberapi.Refuse("", "The request cannot be read: %v.", err))
			return
		}
		ctx, cancel := context.WithTimeout(r.Context(), recordsTimeout)
		defer cancel()
		select {
		case slot <- struct{}{}:
			defer func() { <-slot }() // The slot also limits the responses in memory.
			h.writeBatch(ctx, w, req)
		case <-ctx.Done():
			writeJSON(w, http.StatusTooManyRequests, memberapi.Refuse("", "Another archiver is reading the records. Try again soon."))
		}
	}
}

func parseRecordsRequest(query url.Values) (memberapi.RecordsRequest, error) {
	cluster, clusterErr := strconv.ParseUint(query.Get("cluster"), 16, 64)
	after, afterErr := strconv.ParseUint(query.Get("after"), 10, 63)
	maxBytes, maxBytesErr := strconv.ParseUint(query.Get("maxBytes"), 10, 63)
	return memberapi.RecordsRequest{
		ClusterID: etcd.ClusterID(cluster), After: int64(after), MaxBytes: int64(maxBytes),
		Checksum: query.Get("checksum"), Auth: query.Get("auth"), MarkOnly: query.Get("markOnly") == "true",
	}, errors.Join(clusterErr, afterErr, maxBytesErr)
}

// writeBatch logs no refusal, because the archiver asks four times a second, and logs the cause itself.
func (h *Handler) writeBatch(ctx context.Context, w http.ResponseWriter, req memberapi.RecordsRequest) {
	s := h.View().Server
	if s == nil {
		writeJSON(w, http.StatusServiceUnavailable, memberapi.Refuse("", "etcd does not run."))
		return
	}
	batch, err := s.ReadBatch(ctx, req)
	_ = http.NewResponseController(w).SetWriteDeadline(time.Now().Add(recordsTimeout))
	switch refusal, ok := errors.AsType[*memberapi.Refusal](err); {
	case ok:
		writeJSON(w, http.StatusConflict, refusal)
	case err != nil:
		writeJSON(w, http.StatusServiceUnavailable, memberapi.Refusal{Message: err.Error()})
	default:
		parts, size := batch.Parts()
		w.Header().Set("Content-Type", "application/octet-stream")
		w.Header().Set("Content-Length", strconv.Itoa(size))
		for _, part := range parts {
			_, _ = w.Write(part) // fails only if the client has disconnected
		}
	}
}

// receivedStatus is kept only in memory, because the archiver repeats it.
type receivedStatus struct {
	status memberapi.ArchiveStatus
	at     time.Time
}

// receiveArchiveStatus bounds the status, so that an archiver cannot make the operator reject the whole report.
func (h *Handler) receiveArchiveStatus(w http.ResponseWriter, text string) {
	var s memberapi.ArchiveStatus
	if json.Unmarshal([]byte(text), &s) != nil || len(s.Archiver) > memberapi.MaxArchiverIDBytes || s.Archiver != bounds.SanitizeText(s.Archiver) ||
		!archiveReasonPattern.MatchString(s.Reason) || !checksumPattern.MatchString(s.Auth) || min(s.Revision, s.UnixMilli, s.CompleteAfter, s.GapUnixMilli) < 0 {
		writeJSON(w, http.StatusBadRequest, memberapi.Refuse("", "The status of the archiver is malformed."))
		return
	}
	h.archive.Store(&receivedStatus{s, time.Now()})
	publishArchiveEnd(s)
	var source memberapi.ArchiveSource
	if v := h.View(); v.Server != nil {
		source = memberapi.ArchiveSource{Ready: v.NotReadyMessage() == "", Leader: etcd.MemberID(v.Server.Server.Leader()) == v.Server.ID()}
		source.WritesStopped = v.Server.WriteStop().RemainingMillis > 0
	}
	writeJSON(w, http.StatusOK, source)
}

// ArchiveStatus returns the latest status of an archiver, or nil.
func (h *Handler) ArchiveStatus() *memberapi.ArchiveStatus {
	received := h.archive.Load()
	if received == nil {
		return nil
	}
	status := received.status
	status.AgeMillis = time.Since(received.at).Milliseconds()
	return &status
}
