package control

import (
	"go.uber.org/zap"

	"github.com/quorate/quorate/internal/member/memberapi"
)

// admit lets clients in after the operator's check of a cold start.
func (h *Handler) admit(req memberapi.AdmitRequest) (followUp func() error, err error) {
	v := h.View()
	if v.Server == nil || v.Record.Authorization.ClusterID != req.ClusterID || !v.Server.Admit(req) {
		return nil, memberapi.Refuse("", "etcd has stopped since the check. Read the report again.")
	}
	h.Log.Info("the operator has checked the cold start", zap.Bool("complete", req.Checked))
	return nil, nil
}
