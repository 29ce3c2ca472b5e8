package control

import (
	"regexp"

	"go.uber.org/zap"

	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/member/memberapi"
)

// drain tells every client to connect anew, once the operator has taken the pod out of
// the client Service: they then go to another member, and none is left here when this one
// leaves or stops.
func (h *Handler) drain(req memberapi.DrainRequest) (follows func() error, err error) {
	v := h.View()
	if req.Withdrawal == "" {
		return nil, memberapi.Refuse("", "The request names no withdrawal.")
	}
	if r := refuseStopped(v, req.ClusterID, req.MemberID); r != nil {
		return nil, r
	}
	if v.Server.Clients.Drained() == req.Withdrawal {
		return nil, nil
	}
	if err := v.Server.Clients.Drain(v.Server, req.Withdrawal); err != nil {
		return nil, memberapi.Refuse("", "Clients cannot be told to reconnect: %v.", err)
	}
	h.Log.Info("clients are told to reconnect", zap.String("withdrawal", req.Withdrawal))
	return nil, nil
}

// compare begins to hash all keys, so that the operator can compare members.
func (h *Handler) compare(req memberapi.CompareRequest) (follows func() error, err error) {
	v := h.View()
	if r := refuseStopped(v, req.ClusterID, req.MemberID); r != nil {
		return nil, r
	}
	v.Server.Compare(req.Round, req.Revision, h.Log)
	return nil, nil
}

// defragment begins a defragmentation, once the operator has taken the member out of the
// client Service.
func (h *Handler) defragment(req memberapi.DefragmentRequest) (follows func() error, err error) {
	v := h.View()
	if r := refuseStopped(v, req.ClusterID, req.MemberID); r != nil {
		return nil, r
	}
	switch s := v.Server; {
	case s.Self() == nil || s.Self().IsLearner:
		return nil, memberapi.Refuse("", "The member is a learner.")
	case etcd.MemberID(s.Server.Leader()) == s.ID() && len(s.Members().Voters()) > 1:
		return nil, memberapi.Refuse("", "The member leads.")
	}
	h.defragmentations.Start(v.Server, req.After, h.Log)
	return nil, nil
}

// lineName is how a release line of etcd is written, and nothing that could lead
// to another directory.
var lineName = regexp.MustCompile(`^3\.[0-9]{1,2}$`)

// prepareUpgrade begins or ends the preparation of an upgrade to another release line.
// Its end needs no etcd that runs.
func (h *Handler) prepareUpgrade(req memberapi.PrepareRequest) (follows func() error, err error) {
	v := h.View()
	if req.To == "" {
		if r := refuseOther(v, req.ClusterID, req.MemberID); r != nil {
			return nil, r
		}
		h.Upgrade.End()
		if err := h.Layout.RemoveKept(); err != nil {
			return nil, memberapi.Refuse("", "The snapshot that was kept cannot be deleted: %v.", err)
		}
		h.Upgrade.Found(h.Layout.Kept())
		return nil, nil
	}
	if r := refuseStopped(v, req.ClusterID, req.MemberID); r != nil {
		return nil, r
	}
	if !lineName.MatchString(req.To) {
		return nil, memberapi.Refuse("", "%q is no release line of etcd.", req.To)
	}
	h.Upgrade.Start(v.Server, req.To, h.Log)
	return nil, nil
}
