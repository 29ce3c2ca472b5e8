package control

import (
	"encoding/json"
	"errors"
	"net/http"

	"go.uber.org/zap"

	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/member/memberapi"
)

// maxRequest bounds what is read of one request.
const maxRequest = 1 << 20

// HTTP serves the protocol of internal/member/memberapi.
func (h *Handler) HTTP() http.Handler {
	mux := http.NewServeMux()
	mux.HandleFunc("GET "+memberapi.PathReport, func(w http.ResponseWriter, _ *http.Request) {
		writeJSON(w, http.StatusOK, h.Report())
	})
	mux.HandleFunc("POST "+memberapi.PathAuthorize, serveTask(h, h.Bootstrap))
	mux.HandleFunc("POST "+memberapi.PathFormed, serveTask(h, h.formed))
	mux.HandleFunc("POST "+memberapi.PathDiscard, serveTask(h, h.discardBootstrap))
	mux.HandleFunc("POST "+memberapi.PathJoin, serveTask(h, h.join))
	mux.HandleFunc("POST "+memberapi.PathLeave, serveTask(h, h.leave))
	mux.HandleFunc("POST "+memberapi.PathDrain, serveTask(h, h.drain))
	mux.HandleFunc("POST "+memberapi.PathPrepare, serveTask(h, h.prepareUpgrade))
	mux.HandleFunc("POST "+memberapi.PathDefragment, serveTask(h, h.defragment))
	mux.HandleFunc("POST "+memberapi.PathCompare, serveTask(h, h.compare))
	mux.HandleFunc("POST "+memberapi.PathHalt, serveTask(h, h.halt))
	mux.HandleFunc("POST "+memberapi.PathSurvive, serveTask(h, h.survive))
	mux.HandleFunc("PUT "+memberapi.PathSnapshot, h.putSnapshot)
	return onlyWhatIsTheirs(mux)
}

// serveTask decodes a request and runs it as a task.
func serveTask[T any](h *Handler, run func(T) (follows func() error, err error)) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		var body T
		if err := json.NewDecoder(http.MaxBytesReader(w, r.Body, maxRequest)).Decode(&body); err != nil {
			writeJSON(w, http.StatusBadRequest, memberapi.Refuse("", "The request cannot be read: %v.", err))
			return
		}
		report, err := h.Lifecycle.Do(r.Context(), func() (func() error, error) { return run(body) })
		h.answer(w, r, report, err)
	}
}

// answer writes what became of a request.
func (h *Handler) answer(w http.ResponseWriter, r *http.Request, body any, err error) {
	switch refused, ok := errors.AsType[*memberapi.Refusal](err); {
	case ok:
		h.Log.Info("request refused", zap.String("path", r.URL.Path), zap.String("message", refused.Message))
		writeJSON(w, http.StatusConflict, refused)
	case err != nil:
		writeJSON(w, http.StatusServiceUnavailable, memberapi.Refusal{Message: err.Error()})
	default:
		writeJSON(w, http.StatusOK, body)
	}
}

func writeJSON(w http.ResponseWriter, status int, body any) {
	w.Header().Set("Content-Type", "application/json")
	w.WriteHeader(status)
	_ = json.NewEncoder(w).Encode(body) // the caller is gone if this fails
}

// refuseVolume returns why nothing can be put on a volume, whatever it is; nil when
// it is the one that is meant, and its member stays and refuses nothing itself.
func refuseVolume(v View, id string) *memberapi.Refusal {
	switch {
	case id != v.Record.ID:
		return wrongVolume(v)
	case v.Stopping:
		return memberapi.Refuse("", "The pod is stopping. Ask again when it is back.")
	case v.State == memberapi.StateRefused || v.State == memberapi.StateRemoved:
		return memberapi.Refuse(v.Reason, "%s", v.Message)
	default:
		return nil
	}
}

func wrongVolume(v View) *memberapi.Refusal {
	return memberapi.Refuse("", "This volume is %s. Read the report again.", v.Record.ID)
}

// refuseOther refuses what is meant for another member, or comes too late.
func refuseOther(v View, cluster etcd.ClusterID, member etcd.MemberID) *memberapi.Refusal {
	switch a := v.Record.Authorized; {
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

// refuseStopped refuses what needs an etcd that runs, too.
func refuseStopped(v View, cluster etcd.ClusterID, member etcd.MemberID) *memberapi.Refusal {
	if refused := refuseOther(v, cluster, member); refused != nil {
		return refused
	}
	if v.Server == nil {
		return memberapi.Refuse("", "etcd does not run.")
	}
	return nil
}
