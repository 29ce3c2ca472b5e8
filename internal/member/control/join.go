package control

import (
	"slices"

	"github.com/quorate/quorate/internal/member/boot"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/member/server"
	"github.com/quorate/quorate/internal/member/volume"
)

// join makes an authorization durable and then starts etcd as a learner. It asks
// no peer whether that is so: the operator has read it from a linearizable
// member list.
func (h *Handler) join(req memberapi.JoinRequest) (follows func() error, err error) {
	v := h.View()
	if r := refuseJoin(v, h.Config, req); r != nil {
		return nil, r
	}
	if v.State != memberapi.StateWaiting { // the same authorization again
		return nil, nil
	}
	if _, refused := h.Snapshot.Restorable(nil, nil); refused != nil {
		return nil, refused
	}
	return h.begin(memberapi.Authorization{ClusterID: req.ClusterID, MemberID: req.MemberID, Members: req.Members, Formed: true}, h.Layout.WriteLearner)
}

// refuseJoin returns why not; nil when the volume may be, or already is,
// authorized by this request.
func refuseJoin(v View, c server.Config, req memberapi.JoinRequest) *memberapi.Refusal {
	authorized := v.Record.Authorized
	if refused := refuseVolume(v, req.VolumeID); refused != nil {
		return refused
	}
	// etcd learns a name only from the member itself.
	isThis := func(p memberapi.Peer) bool { return p.PeerURL == c.PeerURL && (p.Name == "" || p.Name == c.Name) }
	switch {
	case req.ClusterID == 0 || req.MemberID == 0:
		return memberapi.Refuse("", "The authorization of a learner needs the cluster's ID and its own.")
	case !slices.ContainsFunc(req.Members, isThis):
		return memberapi.Refuse("", "The authorization does not name %s at peer URL %s.", c.Name, c.PeerURL)
	case authorized != nil && !volume.Joins(*authorized):
		return memberapi.Refuse("", "The volume was authorized to bootstrap cluster %s.", authorized.ClusterID)
	case authorized != nil && (authorized.ClusterID != req.ClusterID || authorized.MemberID != req.MemberID):
		return memberapi.Refuse("", "The volume was authorized as learner %s of cluster %s and cannot become another. Replace the volume.",
			authorized.MemberID, authorized.ClusterID)
	default:
		return nil
	}
}

// leave ends a member that its cluster has removed, by the word of the
// operator, who did it. Etcd itself hears of that from a peer, some tenths of a
// second later, and until then takes writes that come to nothing; its clients
// are turned away at once when it closes.
func (h *Handler) leave(req memberapi.LeaveRequest) (follows func() error, err error) {
	v := h.View()
	if r := refuseOther(v, req.ClusterID, req.MemberID); r != nil {
		return nil, r
	}
	if v.Record.Removed {
		return nil, nil
	}
	if err := h.Removed(); err != nil {
		return nil, memberapi.Refuse(memberapi.ReasonVolumeUnusable, "The removal cannot be recorded: %v.", err)
	}
	if v.Server == nil {
		return nil, nil
	}
	return func() error { v.Server.End(); return nil }, nil
}

// Removed makes it durable that the cluster has removed this member, and shows it.
func (h *Handler) Removed() error {
	record := h.View().Record
	record.Removed = true
	if err := record.Write(h.Layout); err != nil {
		return err
	}
	h.Change(func(v *View) { v.Record, v.Server = record, nil })
	h.ForgetCrashes()
	return h.Lifecycle.Follow(boot.Removed)
}
