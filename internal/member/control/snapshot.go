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

// silence is how long a snapshot that arrives may pause.
const silence = time.Minute

var hexSHA256 = regexp.MustCompile(`^[0-9a-f]{64}$`)

// putSnapshot serves memberapi.PathSnapshot.
func (h *Handler) putSnapshot(w http.ResponseWriter, r *http.Request) {
	req, err := snapshotRequest(r)
	if err != nil {
		writeJSON(w, http.StatusBadRequest, memberapi.Refuse("", "The request cannot be read: %v.", err))
		return
	}
	// A request that was begun is brought to an end, whether the client waits or not.
	staged, err := h.Stage(context.WithoutCancel(r.Context()), req, arrivingBody{http.NewResponseController(w), r.Body})
	h.answer(w, r, staged, err)
}

func snapshotRequest(r *http.Request) (memberapi.SnapshotRequest, error) {
	query := r.URL.Query()
	size, err := strconv.ParseInt(query.Get("size"), 10, 64)
	req := memberapi.SnapshotRequest{VolumeID: query.Get("volume"), Size: size, SHA256: query.Get("sha256")}
	switch {
	case err != nil || size <= 0:
		return req, fmt.Errorf("size %q is no number of bytes", query.Get("size"))
	case !hexSHA256.MatchString(req.SHA256):
		return req, fmt.Errorf("sha256 %q is not 64 hexadecimal digits", req.SHA256)
	case r.ContentLength >= 0 && r.ContentLength != size:
		return req, fmt.Errorf("the body has %d bytes and not %d", r.ContentLength, size)
	default:
		return req, nil
	}
}

// Stage takes a snapshot onto the volume. Cut short anywhere it leaves nothing. One that
// is there already does not need to arrive.
func (h *Handler) Stage(ctx context.Context, req memberapi.SnapshotRequest, body io.Reader) (memberapi.Snapshot, error) {
	var already *memberapi.Snapshot
	if _, err := h.Lifecycle.Do(ctx, func() (func() error, error) {
		have := h.Snapshot.Look()
		if refused := refuseSnapshot(h.View(), have, req); refused != nil {
			return nil, refused
		}
		if have != nil && have.SHA256 == req.SHA256 {
			already = have
			return nil, nil
		}
		return nil, h.Snapshot.Begin(req)
	}); err != nil {
		return memberapi.Snapshot{}, err
	}
	if already != nil {
		return *already, nil
	}
	staged, err := h.receive(ctx, req, body)
	if err != nil {
		h.Log.Warn("a snapshot did not arrive", zap.Error(err))
		return memberapi.Snapshot{}, errors.Join(err, h.Snapshot.GiveUp())
	}
	return staged, nil
}

// receive puts a snapshot in place once it has arrived whole, unless the member has
// come to something else meanwhile.
func (h *Handler) receive(ctx context.Context, req memberapi.SnapshotRequest, body io.Reader) (memberapi.Snapshot, error) {
	began := time.Now()
	staged, err := h.Snapshot.Receive(req, body)
	if err != nil {
		return memberapi.Snapshot{}, err
	}
	h.Log.Info("a snapshot has arrived", zap.Int64("size", req.Size), zap.Duration("took", time.Since(began)))
	_, err = h.Lifecycle.Do(ctx, func() (func() error, error) {
		if v := h.View(); v.Stopping || v.State != memberapi.StateWaiting || v.Record.ID != req.VolumeID {
			return nil, memberapi.Refuse("", "The volume does not wait any more.")
		}
		return nil, h.Snapshot.End(staged)
	})
	return staged, err
}

// refuseSnapshot returns why not; nil when the volume may be, or already is, given
// this snapshot.
func refuseSnapshot(v View, have *memberapi.Snapshot, req memberapi.SnapshotRequest) *memberapi.Refusal {
	authorized := v.Record.Authorized
	if refused := refuseVolume(v, req.VolumeID); refused != nil {
		return refused
	}
	switch {
	case v.State != memberapi.StateWaiting:
		return memberapi.Refuse("", "The volume is in use, and a snapshot is only put on one that waits empty.")
	case authorized != nil && (authorized.Restored == nil || authorized.Restored.SHA256 != req.SHA256):
		return memberapi.Refuse("", "The volume was authorized for cluster %s without this snapshot. Discard that bootstrap first.", authorized.ClusterID)
	case have != nil && have.State == memberapi.SnapshotReceiving:
		return memberapi.Refuse("", "A snapshot is arriving already, %d of %d MiB are there. Ask again when that has ended.",
			have.Received>>20, have.Size>>20)
	case !restore.IsSnapshotSize(req.Size):
		return memberapi.Refuse(memberapi.ReasonCorruptSnapshot, "A file of %d bytes is no snapshot of etcd: that is a whole number of pages, and a SHA-256 behind them.", req.Size)
	default:
		return nil
	}
}

// arrivingBody reads for as long as anything comes.
type arrivingBody struct {
	connection *http.ResponseController
	io.Reader
}

func (a arrivingBody) Read(b []byte) (int, error) {
	if err := a.connection.SetReadDeadline(time.Now().Add(silence)); err != nil {
		return 0, fmt.Errorf("set deadline: %w", err)
	}
	return a.Reader.Read(b)
}
