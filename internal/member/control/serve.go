package control

import (
	"encoding/json"
	"errors"
	"net/http"

	"go.uber.org/zap"

	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/member/memberapi"
)

// maxRequestBytes limits the size of a JSON request body.
const maxRequestBytes = 1 << 20

// HTTPHandler returns the handler for the protocol of internal/member/memberapi.
func (h *Handler) HTTPHandler() http.Handler {
	mux := http.NewServeMux()
	mux.HandleFunc("GET "+memberapi.PathReport, func(w http.ResponseWriter, _ *http.Request) {
		writeJSON(w, http.StatusOK, h.Report())
	})
	mux.HandleFunc("POST "+memberapi.PathAuthorize, serveTask(h, h.Bootstrap))
	mux.HandleFunc("POST "+memberapi.PathFormed, serveTask(h, h.markFormed))
	mux.HandleFunc("POST "+memberapi.PathDiscard, serveTask(h, h.discardBootstrap))
	mux.HandleFunc("POST "+memberapi.PathJoin, serveTask(h, h.join))
	mux.HandleFunc("POST "+memberapi.PathLeave, serveTask(h, h.leave))
	mux.HandleFunc("POST "+memberapi.PathDrain, serveTask(h, h.drain))
	mux.HandleFunc("POST "+memberapi.PathFullStop, serveTask(h, h.announceFullStop))
	mux.HandleFunc("POST "+memberapi.PathStopWrites, serveTask(h, h.stopWrites))
	mux.HandleFunc("POST "+memberapi.PathPrepare, serveTask(h, h.prepareUpgrade))
	mux.HandleFunc("POST "+memberapi.PathDefragment, serveTask(h, h.defragment))
	mux.HandleFunc("POST "+memberapi.PathCompare, serveTask(h, h.startComparison))
	mux.HandleFunc("POST "+memberapi.PathOpen, serveTask(h, h.open))
	mux.HandleFunc("POST "+memberapi.PathHalt, serveTask(h, h.halt))
	mux.HandleFunc("POST "+memberapi.PathForceNewCluster, serveTask(h, h.forceNewCluster))
	mux.HandleFunc("POST "+memberapi.PathProvenance, serveTask(h, h.recordProvenance))
	mux.HandleFunc("POST "+memberapi.PathAllowStart, serveTask(h, h.allowStart))
	mux.HandleFunc("POST "+memberapi.PathAdmit, serveTask(h, h.admit))
	mux.HandleFunc("PUT "+memberapi.PathSnapshot, h.putSnapshot)
	mux.HandleFunc("GET "+memberapi.PathWAL, h.newWALHandler())
	mux.HandleFunc("GET "+memberapi.PathRecords, h.newRecordsHandler())
	mux.HandleFunc("GET "+memberapi.PathUserSpace, h.serveUserSpace)
	return authorizeClient(mux)
}

func (h *Handler) serveUserSpace(w http.ResponseWriter, r *http.Request) {
	var space memberapi.UserSpace
	var err error
	if running := h.View().Server; running != nil {
		space, err = running.UserSpace()
	}
	h.writeResponse(w, r, space, err)
}

// serveTask decodes a request and runs it as a task.
func serveTask[T any](h *Handler, run func(T) (followUp func() error, err error)) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		var body T
		if err := json.NewDecoder(http.MaxBytesReader(w, r.Body, maxRequestBytes)).Decode(&body); err != nil {
			writeJSON(w, http.StatusBadRequest, memberapi.Refuse("", "The request cannot be read: %v.", err))
			return
		}
		report, err := h.Lifecycle.RunTask(r.Context(), func() (func() error, error) { return run(body) })
		h.writeResponse(w, r, report, err)
	}
}

// writeResponse writes body with status 200, a refusal with status 409, or any other error with status 503.
func (h *Handler) writeResponse(w http.ResponseWriter, r *http.Request, body any, err error) {
	switch refusal, ok := errors.AsType[*memberapi.Refusal](err); {
	case ok:
		h.Log.Info("request refused", zap.String("path", r.URL.Path), zap.String("message", refusal.Message))
		writeJSON(w, http.StatusConflict, refusal)
	case err != nil:
		writeJSON(w, http.StatusServiceUnavailable, memberapi.Refusal{Message: err.Error()})
	default:
		writeJSON(w, http.StatusOK, body)
	}
}

func writeJSON(w http.ResponseWriter, status int, body any) {
	w.Header().Set("Content-Type", "application/json")
	w.WriteHeader(status)
	_ = json.NewEncoder(w).Encode(body) // fails only if the client has disconnected
}

// checkVolume rejects a request to write to the volume if it names another volume, or if the member is stopping, is
// removed or refuses to start.
func checkVolume(v View, id string) *memberapi.Refusal {
	switch {
	case id != v.Record.ID:
		return wrongVolumeRefusal(v)
	case v.Stopping:
		return memberapi.Refuse("", "The pod is stopping. Ask again when it is back.")
	case v.State == memberapi.StateRefused || v.State == memberapi.StateRemoved:
		return memberapi.Refuse(v.Reason, "%s", v.Message)
	default:
		return nil
	}
}

func wrongVolumeRefusal(v View) *memberapi.Refusal {
	return memberapi.Refuse("", "This volume is %s. Read the report again.", v.Record.ID)
}

// checkMember rejects a request that names another member or arrives while the pod is stopping.
func checkMember(v View, cluster etcd.ClusterID, member etcd.MemberID) *memberapi.Refusal {
	switch a := v.Record.Authorization; {
	case a == nil:
		return memberapi.Refuse("", "The volume was never authorized for a cluster.")
	case a.ClusterID != cluster || a.MemberID != member || member == 0:
		return memberapi.Refuse("", "This is member %s of cluster %s.", a.MemberID, a.ClusterID)
	case v.Stopping:
		return memberapi.Refuse("", "The pod is stopping.")
	default:
		return nil
	}
}

// checkRunningMember is like checkMember, but also requires that etcd is running.
func checkRunningMember(v View, cluster etcd.ClusterID, member etcd.MemberID) *memberapi.Refusal {
	if refusal := checkMember(v, cluster, member); refusal != nil {
		return refusal
	}
	if v.Server == nil {
		return memberapi.Refuse("", "etcd does not run.")
	}
	return nil
}
