package control

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"regexp"
	"strconv"
	"time"

	"go.uber.org/zap"

	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/member/restore"
)

// uploadIdleTimeout is how long a snapshot upload may send no data.
const uploadIdleTimeout = time.Minute

var hexSHA256 = regexp.MustCompile(`^[0-9a-f]{64}$`)

// putSnapshot serves memberapi.PathSnapshot.
func (h *Handler) putSnapshot(w http.ResponseWriter, r *http.Request) {
	w.Header().Set("Accept-Encoding", memberapi.EncodingZstd)
	req, err := parseSnapshotRequest(r)
	if err != nil {
		writeJSON(w, http.StatusBadRequest, memberapi.Refuse("", "The request cannot be read: %v.", err))
		return
	}
	// The request runs to completion even if the client stops waiting.
	staged, err := h.StageSnapshot(context.WithoutCancel(r.Context()), req, idleTimeoutReader{http.NewResponseController(w), r.Body})
	h.writeResponse(w, r, staged, err)
}

func parseSnapshotRequest(r *http.Request) (memberapi.SnapshotRequest, error) {
	query, encoding := r.URL.Query(), r.Header.Get("Content-Encoding")
	size, err := strconv.ParseInt(query.Get("size"), 10, 64)
	req := memberapi.SnapshotRequest{VolumeID: query.Get("volume"), Size: size, SHA256: query.Get("sha256"), IsCompressed: encoding == memberapi.EncodingZstd}
	switch {
	case err != nil || size <= 0:
		return req, fmt.Errorf("size %q is no number of bytes", query.Get("size"))
	case req.SHA256 != "" && !hexSHA256.MatchString(req.SHA256):
		return req, fmt.Errorf("sha256 %q is not 64 hexadecimal digits", req.SHA256)
	case req.IsCompressed:
		return req, nil
	case encoding != "":
		return req, fmt.Errorf("the encoding %q is unknown", encoding)
	case r.ContentLength >= 0 && r.ContentLength != size:
		return req, fmt.Errorf("the body has %d bytes and not %d", r.ContentLength, size)
	default:
		return req, nil
	}
}

// StageSnapshot stores a snapshot on the volume. An interrupted upload leaves no file. If the same snapshot is already
// staged, body is not read.
func (h *Handler) StageSnapshot(ctx context.Context, req memberapi.SnapshotRequest, body io.Reader) (memberapi.Snapshot, error) {
	var alreadyStaged *memberapi.Snapshot
	if _, err := h.Lifecycle.RunTask(ctx, func() (func() error, error) {
		current := h.Snapshot.Status()
		if refusal := checkSnapshot(h.View(), current, req); refusal != nil {
			return nil, refusal
		}
		if current != nil && current.SHA256 == req.SHA256 {
			alreadyStaged = current
			return nil, nil
		}
		return nil, h.Snapshot.Begin(req)
	}); err != nil {
		return memberapi.Snapshot{}, err
	}
	if alreadyStaged != nil {
		return *alreadyStaged, nil
	}
	staged, err := h.receiveSnapshot(ctx, req, body)
	if err != nil {
		h.Log.Warn("a snapshot did not arrive", zap.Error(err))
		return memberapi.Snapshot{}, errors.Join(err, h.Snapshot.Abort())
	}
	return staged, nil
}

// receiveSnapshot reads the upload and commits it, unless the member has stopped waiting in the meantime.
func (h *Handler) receiveSnapshot(ctx context.Context, req memberapi.SnapshotRequest, body io.Reader) (memberapi.Snapshot, error) {
	startTime := time.Now()
	staged, err := h.Snapshot.Receive(req, body)
	if err != nil {
		return memberapi.Snapshot{}, err
	}
	staged.ReceiveMillis = max(1, time.Since(startTime).Milliseconds())
	h.Log.Info("a snapshot has arrived", zap.Int64("size", req.Size), zap.Duration("took", time.Since(startTime)))
	_, err = h.Lifecycle.RunTask(ctx, func() (func() error, error) {
		if v := h.View(); v.Stopping || v.State != memberapi.StateWaiting || v.Record.ID != req.VolumeID {
			return nil, memberapi.Refuse("", "The volume does not wait any more.")
		}
		return nil, h.Snapshot.Commit(staged)
	})
	return staged, err
}

// checkSnapshot returns nil if the volume may receive this snapshot or already has it, and a refusal otherwise.
func checkSnapshot(v View, current *memberapi.Snapshot, req memberapi.SnapshotRequest) *memberapi.Refusal {
	authorization := v.Record.Authorization
	if refusal := checkVolume(v, req.VolumeID); refusal != nil {
		return refusal
	}
	switch {
	case v.State != memberapi.StateWaiting:
		return memberapi.Refuse("", "The volume is in use, and a snapshot is only put on one that waits empty.")
	case authorization != nil && (authorization.Restored == nil || authorization.Restored.SHA256 != req.SHA256):
		return memberapi.Refuse("", "The volume was authorized for cluster %s without this snapshot. Discard that bootstrap first.", authorization.ClusterID)
	case current != nil && current.State == memberapi.SnapshotReceiving:
		return memberapi.Refuse("", "A snapshot is arriving already, %d of %d MiB are there. Ask again when that has ended.",
			current.Received>>20, current.Size>>20)
	case !restore.IsSnapshotSize(req.Size):
		return memberapi.Refuse(memberapi.ReasonCorruptSnapshot,
			"A file of %d bytes is no snapshot of etcd: that is a whole number of pages, and a SHA-256 behind them.", req.Size)
	default:
		return nil
	}
}

// idleTimeoutReader extends the connection's read deadline before each read.
type idleTimeoutReader struct {
	connection *http.ResponseController
	io.Reader
}

func (a idleTimeoutReader) Read(b []byte) (int, error) {
	if err := a.connection.SetReadDeadline(time.Now().Add(uploadIdleTimeout)); err != nil {
		return 0, fmt.Errorf("set deadline: %w", err)
	}
	return a.Reader.Read(b)
}
