package control

import (
	"go.uber.org/zap"

	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/member/memberapi"
)

// open lifts the fence with which a moved cluster has started.
func (h *Handler) open(req memberapi.OpenRequest) (followUp func() error, err error) {
	v := h.View()
	switch a, s := v.Record.Authorization, v.Server; {
	case s == nil || v.Stopping:
		return nil, memberapi.Refuse("", "etcd does not run, or the pod is stopping.")
	case a.ClusterID != req.ClusterID || a.Timeline.Fence() != req.Fence || req.Fence == 0:
		return nil, memberapi.Refuse("", "This is a member of cluster %s, which began with fence %s.", a.ClusterID, a.Timeline.Fence())
	case !s.HasJoined() || etcd.MemberID(s.Server.Leader()) != s.ID():
		return nil, memberapi.Refuse("", "The member does not lead.")
	case !s.HasOwnFence(): // a repeated request
		return nil, nil
	}
	if err := v.Server.Open(); err != nil {
		return nil, memberapi.Refuse("", "The fence cannot be lifted yet: %v.", err)
	}
	h.Log.Info("the fence is lifted", zap.Stringer("fence", req.Fence))
	return nil, nil
}
