package control

import (
	"regexp"
	"time"

	"go.uber.org/zap"

	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/member/memberapi"
)

// drain asks all clients to reconnect after the operator has taken the pod out of the client Service. The clients move
// to other members, so none is connected when this member leaves or stops.
func (h *Handler) drain(req memberapi.DrainRequest) (followUp func() error, err error) {
	v := h.View()
	if req.DrainID == "" {
		return nil, memberapi.Refuse("", "The request names no withdrawal.")
	}
	if r := checkRunningMember(v, req.ClusterID, req.MemberID); r != nil {
		return nil, r
	}
	if v.Server.Clients.LastDrainID() == req.DrainID {
		return nil, nil
	}
	if err := v.Server.Clients.Drain(v.Server, req.DrainID); err != nil {
		return nil, memberapi.Refuse("", "Clients cannot be told to reconnect: %v.", err)
	}
	h.Log.Info("clients are told to reconnect", zap.String("withdrawal", req.DrainID))
	return nil, nil
}

// announceFullStop keeps the announcement only in memory, so it never applies to the next pod.
func (h *Handler) announceFullStop(req memberapi.FullStopRequest) (followUp func() error, err error) {
	h.fullStopExpiry.Store(new(time.Now().Add(time.Duration(req.ValidForMillis) * time.Millisecond)))
	return nil, nil
}

// IsFullStopAnnounced reports whether the operator has recently announced that all members stop.
func (h *Handler) IsFullStopAnnounced() bool {
	expiry := h.fullStopExpiry.Load()
	return expiry != nil && time.Now().Before(*expiry)
}

// startComparison starts hashing all keys, so that the operator can compare the members.
func (h *Handler) startComparison(req memberapi.CompareRequest) (followUp func() error, err error) {
	v := h.View()
	if r := checkRunningMember(v, req.ClusterID, req.MemberID); r != nil {
		return nil, r
	}
	v.Server.Scanner.Compare(req.Round, req.Revision, h.Log)
	return nil, nil
}

// defragment starts a defragmentation after the operator has taken the member out of the client Service.
func (h *Handler) defragment(req memberapi.DefragmentRequest) (followUp func() error, err error) {
	v := h.View()
	if r := checkRunningMember(v, req.ClusterID, req.MemberID); r != nil {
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

// releaseLinePattern matches an etcd release line. The value becomes part of a file name, so the pattern also prevents
// path traversal.
var releaseLinePattern = regexp.MustCompile(`^3\.[0-9]{1,2}$`)

// prepareUpgrade starts or ends the preparation of an upgrade to another release line. Ending it does not require a
// running etcd.
func (h *Handler) prepareUpgrade(req memberapi.PrepareRequest) (followUp func() error, err error) {
	v := h.View()
	if req.To == "" {
		if r := checkMember(v, req.ClusterID, req.MemberID); r != nil {
			return nil, r
		}
		h.Upgrade.Cancel()
		if err := h.Layout.RemoveUpgradeSnapshots(); err != nil {
			return nil, memberapi.Refuse("", "The snapshot that was kept cannot be deleted: %v.", err)
		}
		h.Upgrade.SetSnapshotTarget(h.Layout.UpgradeSnapshotTarget())
		return nil, nil
	}
	if r := checkRunningMember(v, req.ClusterID, req.MemberID); r != nil {
		return nil, r
	}
	if !releaseLinePattern.MatchString(req.To) {
		return nil, memberapi.Refuse("", "%q is no release line of etcd.", req.To)
	}
	h.Upgrade.Start(v.Server, req.To, h.Log)
	return nil, nil
}
