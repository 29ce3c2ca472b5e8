package control

import (
	"go.uber.org/zap"

	"github.com/quorate/quorate/internal/member/memberapi"
)

// allowStart starts etcd after the operator's check of the volume's identity.
func (h *Handler) allowStart(req memberapi.AllowStartRequest) (followUp func() error, err error) {
	pending, isCurrent := h.TakePendingStart(req.StartID)
	if !isCurrent {
		return nil, nil
	}

	h.Log.Info("the operator has checked the identity of the volume")
	return func() error { return h.Lifecycle.StartPending(pending) }, nil
}

// admit lets clients in after the operator's check of a cold start.
func (h *Handler) admit(req memberapi.AdmitRequest) (followUp func() error, err error) {
	v := h.View()
	if v.Server == nil || v.Record.Authorization.ClusterID != req.ClusterID || !v.Server.Admit(req) {
		return nil, memberapi.Refuse("", "etcd has stopped since the check. Read the report again.")
	}
	h.Log.Info("the operator has checked the cold start", zap.Bool("complete", req.Checked))
	return nil, nil
}
