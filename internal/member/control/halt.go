package control

import (
	"go.uber.org/zap"

	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/member/boot"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/member/volume"
)

// halt makes it durable that etcd does not run, then stops it. Without a grant it ends that.
func (h *Handler) halt(req memberapi.HaltRequest) (follows func() error, err error) {
	v := h.View()
	if r := refuseHalt(v, req); r != nil {
		return nil, r
	}
	record := v.Record
	if record.Halted == req.Grant {
		return nil, nil
	}
	record.Halted = req.Grant
	if err := h.Write(record); err != nil {
		return nil, memberapi.Refuse(memberapi.ReasonVolumeUnusable, "That etcd is halted cannot be recorded: %v.", err)
	}
	if req.Grant == "" {
		h.Log.Info("etcd is halted no more")
		return h.Lifecycle.Boot, nil
	}
	if v.Server != nil {
		h.Lifecycle.CloseEtcd(v.Server)
	}
	h.FoundStopped(volume.ScanWAL(h.Layout.WALDir()), volume.ReadDatabase(h.Layout))
	h.Log.Info("etcd is halted", zap.String("grant", req.Grant), zap.Any("log", h.View().LogEnd))
	return nil, h.Lifecycle.Follow(boot.Halted)
}

// refuseHalt returns why not. A voter that knows a leader has a quorum; a learner
// goes on believing in the last one.
func refuseHalt(v View, req memberapi.HaltRequest) *memberapi.Refusal {
	record := v.Record
	if refused := refuseUnformed(v, req.VolumeID, req.ClusterID, req.MemberID); refused != nil {
		return refused
	}
	switch {
	case record.Survivor != nil:
		return memberapi.Refuse("", "The member is becoming a cluster of its own.")
	case v.State == memberapi.StateRefused || v.State == memberapi.StateRemoved:
		return memberapi.Refuse(v.Reason, "etcd does not run. %s", v.Message)
	case record.Halted != "" && req.Grant != "" && record.Halted != req.Grant:
		return memberapi.Refuse("", "etcd was halted on another occasion, %s. End that first.", record.Halted)
	case v.Server != nil && req.Grant != "" && v.Server.Votes() && v.Server.Server.Leader() != 0:
		return memberapi.Refuse("", "The member knows a leader, %s: the cluster has a quorum.", v.Server.Server.Leader())
	case v.Contents != memberapi.ContentsData:
		return memberapi.Refuse("", "The volume holds no data.")
	default:
		return nil
	}
}

// refuseUnformed refuses what is meant for another volume or member, or for a cluster
// that was never formed.
func refuseUnformed(v View, volume string, cluster etcd.ClusterID, member etcd.MemberID) *memberapi.Refusal {
	if volume != v.Record.ID {
		return wrongVolume(v)
	}
	if refused := refuseOther(v, cluster, member); refused != nil {
		return refused
	}
	if !v.Record.Authorized.Formed {
		return memberapi.Refuse("", "The cluster was never formed.")
	}
	return nil
}

// survive lets a halted member become a cluster of its own.
func (h *Handler) survive(req memberapi.SurviveRequest) (follows func() error, err error) {
	v := h.View()
	if refused := refuseUnformed(v, req.VolumeID, req.ClusterID, req.MemberID); refused != nil {
		return nil, refused
	}
	if v.Record.Survived == req.Grant && req.Grant != "" {
		return nil, nil
	}
	if refused := refuseSurvive(v, req); refused != nil {
		return nil, refused
	}
	record := v.Record
	record.Survivor = &volume.SurvivorGrant{Grant: req.Grant, Log: req.Log}
	if err := h.Write(record); err != nil {
		return nil, memberapi.Refuse(memberapi.ReasonVolumeUnusable, "The grant cannot be recorded: %v. Repair the volume.", err)
	}
	h.Show(memberapi.StateStarting, "", boot.Survivor.Message)
	return func() error { return h.Lifecycle.Follow(boot.Survivor) }, nil
}

// refuseSurvive returns why not.
func refuseSurvive(v View, req memberapi.SurviveRequest) *memberapi.Refusal {
	switch {
	case v.State != memberapi.StateHalted || req.Grant == "" || v.Record.Halted != req.Grant:
		return memberapi.Refuse(v.Reason, "etcd is not halted on this occasion. Halt it first. %s", v.Message)
	case v.LogEnd == nil || *v.LogEnd != req.Log:
		return memberapi.Refuse("", "The log ends elsewhere: %+v. Read the report again.", v.LogEnd)
	}
	// A member that is not listed has caught up with nothing.
	if self, listed := v.Members.ByID(req.MemberID); !listed || self.IsLearner {
		return memberapi.Refuse("", "The member is a learner, or its database does not list it: it may lack what was acknowledged. Choose a voter.")
	}
	return nil
}
