package control

import (
	"slices"

	"github.com/quorate/quorate/internal/member/boot"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/member/server"
	"github.com/quorate/quorate/internal/member/volume"
)

// join persists an authorization and then starts etcd as a learner. It does not verify the membership with a peer,
// because the operator read it from a linearizable member list.
func (h *Handler) join(req memberapi.JoinRequest) (followUp func() error, err error) {
	v := h.View()
	if r := checkJoin(v, h.Config, req); r != nil {
		return nil, r
	}
	if v.State != memberapi.StateWaiting { // a repeated request
		return nil, nil
	}
	if _, refusal := h.Snapshot.CheckRestore(nil); refusal != nil {
		return nil, refusal
	}
	authorization := memberapi.Authorization{ClusterID: req.ClusterID, MemberID: req.MemberID, Members: req.Members, Formed: true, Timeline: req.Timeline}
	return h.authorizeAndStart(authorization, h.Layout.WriteLearnerData)
}

// checkJoin returns nil if the request may authorize the volume or already has, and a refusal otherwise.
func checkJoin(v View, c server.Config, req memberapi.JoinRequest) *memberapi.Refusal {
	authorization := v.Record.Authorization
	if refusal := checkVolume(v, req.VolumeID); refusal != nil {
		return refusal
	}
	// etcd learns a name only from the member itself.
	isSelf := func(p memberapi.Peer) bool { return p.PeerURL == c.PeerURL && (p.Name == "" || p.Name == c.Name) }
	switch {
	case req.ClusterID == 0 || req.MemberID == 0:
		return memberapi.Refuse("", "The authorization of a learner needs the cluster's ID and its own.")
	case !slices.ContainsFunc(req.Members, isSelf):
		return memberapi.Refuse("", "The authorization does not name %s at peer URL %s.", c.Name, c.PeerURL)
	case authorization != nil && !volume.IsJoin(*authorization):
		return memberapi.Refuse("", "The volume was authorized to bootstrap cluster %s.", authorization.ClusterID)
	case authorization != nil && (authorization.ClusterID != req.ClusterID || authorization.MemberID != req.MemberID):
		return memberapi.Refuse("", "The volume was authorized as learner %s of cluster %s and cannot become another. Replace the volume.",
			authorization.MemberID, authorization.ClusterID)
	default:
		return nil
	}
}

// leave stops a member that the operator has removed from the cluster. etcd itself learns of the removal from a peer a
// few hundred milliseconds later, and until then accepts writes that cannot succeed. Stopping it disconnects the
// clients immediately.
func (h *Handler) leave(req memberapi.LeaveRequest) (followUp func() error, err error) {
	v := h.View()
	if r := checkMember(v, req.ClusterID, req.MemberID); r != nil {
		return nil, r
	}
	if v.Record.Removed {
		return nil, nil
	}
	if err := h.MarkRemoved(); err != nil {
		return nil, memberapi.Refuse(memberapi.ReasonVolumeUnusable, "The removal cannot be recorded: %v.", err)
	}
	if v.Server == nil {
		return nil, nil
	}
	return func() error { v.Server.Stop(); return nil }, nil
}

// MarkRemoved persists and reports that the cluster has removed this member.
func (h *Handler) MarkRemoved() error {
	record := h.View().Record
	record.Removed = true
	if err := record.Write(h.Layout); err != nil {
		return err
	}
	h.UpdateView(func(v *View) { v.Record, v.Server = record, nil })
	h.ResetCrashes()
	return h.Lifecycle.ApplyDecision(boot.Removed)
}
