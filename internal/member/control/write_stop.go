package control

import (
	"time"

	"go.uber.org/zap"

	"github.com/quorate/quorate/internal/member/memberapi"
)

// stopWrites begins, renews or withdraws the stop of writes. It ends with etcd, so it never applies to the next start.
func (h *Handler) stopWrites(req memberapi.StopWritesRequest) (followUp func() error, err error) {
	s := h.View().Server
	if s == nil {
		return nil, memberapi.Refuse("", "etcd does not run.")
	}
	if req.ValidForMillis < 0 || req.ValidForMillis > memberapi.MaxWriteStop.Milliseconds() {
		return nil, memberapi.Refuse("", "Writes can be stopped for at most %s at a time.", memberapi.MaxWriteStop)
	}

	validity := time.Duration(req.ValidForMillis) * time.Millisecond
	s.StopWrites(validity)
	if validity == 0 {
		h.Log.Info("writes are accepted again")
	} else {
		h.Log.Info("writes are stopped", zap.Duration("for", validity))
	}
	return nil, nil
}
