package control

import (
	"context"
	"reflect"
	"slices"

	"go.uber.org/zap"

	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/member/boot"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/member/peerstatus"
	"github.com/quorate/quorate/internal/member/volume"
)

// recordProvenance persists what the operator knows of the data's age, and then stops or starts etcd accordingly.
func (h *Handler) recordProvenance(req memberapi.ProvenanceRequest) (followUp func() error, err error) {
	v, next := h.View(), req.Provenance
	if refusal := checkProvenance(v, req); refusal != nil {
		return nil, refusal
	}
	if next.Version == v.Provenance.Version { // a repeated request
		return nil, nil
	}

	if !h.sealGate(v, req.ClosedGates) {
		return nil, memberapi.Refuse("", "A member has begun to serve since the check. Read the report again.")
	}
	if v.Server != nil {
		defer v.Server.UnsealGate() // After a finding, etcd has stopped by then.
	}

	if err := h.Layout.WriteProvenance(req.ClusterID, next); err != nil {
		return nil, memberapi.Refuse(memberapi.ReasonVolumeUnusable, "The provenance of the volume cannot be recorded: %v.", err)
	}
	h.UpdateView(func(v *View) { v.Provenance = next })
	h.Log.Info("provenance recorded", zap.Any("provenance", next))

	switch {
	case v.State == memberapi.StateHeld && !next.Holds():
		return h.Lifecycle.Boot, nil
	case v.PendingStart.ID != "" && next.Holds():
		return nil, h.Lifecycle.ApplyDecision(boot.Held)
	case v.Server != nil && next.Finding.Holds():
		h.Lifecycle.CloseEtcd(v.Server)
		h.SetStoppedPositions(volume.ScanWAL(h.Layout.WALDir()), volume.ReadDatabase(h.Layout))
		return nil, h.Lifecycle.ApplyDecision(boot.Held)
	default:
		return nil, nil
	}
}

// sealGate reports whether none of these members has opened its gate. If this member is one of them, its gate then stays closed.
// A peer that does not answer may be the one that the finding has just stopped, so it is no obstacle.
func (h *Handler) sealGate(v View, closedGates []etcd.MemberID) bool {
	peers, members := h.Peers(), v.Members
	if v.Server != nil {
		members = v.Server.Members()
	}

	gated := slices.DeleteFunc(slices.Clone(members), func(m etcd.Member) bool { return !slices.Contains(closedGates, m.ID) })
	if slices.ContainsFunc(peers.AskAll(context.Background(), gated), func(s peerstatus.Status) bool { return s.HasOpenGate }) {
		return false
	}
	return v.Server == nil || !slices.Contains(closedGates, peers.Self) || v.Server.SealGate()
}

// checkProvenance returns a refusal unless the request continues or repeats the record of this volume.
func checkProvenance(v View, req memberapi.ProvenanceRequest) *memberapi.Refusal {
	authorization := v.Record.Authorization
	isNext := req.Provenance.Version == v.Provenance.Version+1
	switch {
	case req.VolumeID != v.Record.ID:
		return wrongVolumeRefusal(v)
	case authorization == nil || authorization.ClusterID != req.ClusterID:
		return memberapi.Refuse("", "The volume holds no member of cluster %s.", req.ClusterID)
	case v.Reason == memberapi.ReasonCopiedVolume:
		return memberapi.Refuse(v.Reason, "%s", v.Message)
	case !isNext && !reflect.DeepEqual(req.Provenance, v.Provenance):
		return memberapi.Refuse("", "The volume has version %d of its provenance. Read the report again.", v.Provenance.Version)
	default:
		return nil
	}
}
