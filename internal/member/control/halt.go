package control

import (
	"go.uber.org/zap"

	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/member/boot"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/member/volume"
)

// halt persists that etcd must not run, and then stops it. A request without a grant ends the halt.
func (h *Handler) halt(req memberapi.HaltRequest) (followUp func() error, err error) {
	v := h.View()
	if r := checkHalt(v, req); r != nil {
		return nil, r
	}
	record := v.Record
	if record.Halted == req.Grant {
		return nil, nil
	}
	record.Halted = req.Grant
	if err := h.WriteRecord(record); err != nil {
		return nil, memberapi.Refuse(memberapi.ReasonVolumeUnusable, "That etcd is halted cannot be recorded: %v.", err)
	}
	if req.Grant == "" {
		h.Log.Info("etcd is halted no more")
		return h.Lifecycle.Boot, nil
	}
	if v.Server != nil {
		h.Lifecycle.CloseEtcd(v.Server)
	}
	h.SetStoppedPositions(volume.ScanWAL(h.Layout.WALDir()), volume.ReadDatabase(h.Layout))
	h.Log.Info("etcd is halted", zap.String("grant", req.Grant), zap.Any("log", h.View().LogEnd))
	return nil, h.Lifecycle.ApplyDecision(boot.Halted)
}

// checkHalt returns a refusal unless the request may be applied. A known leader proves a quorum only for a voter,
// because a learner keeps reporting its last leader.
func checkHalt(v View, req memberapi.HaltRequest) *memberapi.Refusal {
	record := v.Record
	if refusal := checkFormedMember(v, req.VolumeID, req.ClusterID, req.MemberID); refusal != nil {
		return refusal
	}
	switch {
	case record.Survivor != nil:
		return memberapi.Refuse("", "The member is becoming a cluster of its own.")
	case v.State == memberapi.StateRefused || v.State == memberapi.StateRemoved:
		return memberapi.Refuse(v.Reason, "etcd does not run. %s", v.Message)
	case record.Halted != "" && req.Grant != "" && record.Halted != req.Grant:
		return memberapi.Refuse("", "etcd was halted on another occasion, %s. End that first.", record.Halted)
	case v.Server != nil && req.Grant != "" && v.Server.IsVoter() && v.Server.Server.Leader() != 0:
		return memberapi.Refuse("", "The member knows a leader, %s: the cluster has a quorum.", v.Server.Server.Leader())
	case v.Contents != memberapi.ContentsData:
		return memberapi.Refuse("", "The volume holds no data.")
	default:
		return nil
	}
}

// checkFormedMember rejects a request for another volume or member, or for a cluster that was never formed.
func checkFormedMember(v View, volume string, cluster etcd.ClusterID, member etcd.MemberID) *memberapi.Refusal {
	if volume != v.Record.ID {
		return wrongVolumeRefusal(v)
	}
	if refusal := checkMember(v, cluster, member); refusal != nil {
		return refusal
	}
	if !v.Record.Authorization.Formed {
		return memberapi.Refuse("", "The cluster was never formed.")
	}
	return nil
}

// forceNewCluster persists the request to fork a halted member. Its follow-up carries the request out.
func (h *Handler) forceNewCluster(req memberapi.ForceNewClusterRequest) (followUp func() error, err error) {
	v := h.View()
	if req.VolumeID == v.Record.ID && req.Grant != "" && req.Grant == v.Record.Survived { // a repeated request, with the old IDs
		return nil, nil
	}
	if refusal := checkFormedMember(v, req.VolumeID, req.ClusterID, req.MemberID); refusal != nil {
		return nil, refusal
	}
	req.Origin.Parent = nil // the volume's own timeline is the parent
	if refusal := checkForceNewCluster(v, req); refusal != nil {
		return nil, refusal
	}
	if shortfall := h.Layout.ForkShortfall(); shortfall > 0 {
		return nil, memberapi.Refuse(memberapi.ReasonNoRoom, "%s", boot.RefuseFork(shortfall).Message)
	}
	record := v.Record
	record.Survivor = &volume.SurvivorGrant{Grant: req.Grant, Log: req.Log, Origin: req.Origin, Gate: req.Gate}
	if err := h.WriteRecord(record); err != nil {
		return nil, memberapi.Refuse(memberapi.ReasonVolumeUnusable, "The grant cannot be recorded: %v.", err)
	}
	h.SetState(memberapi.StateStarting, "", boot.Survivor.Message, "")
	return func() error { return h.Lifecycle.ApplyDecision(boot.Survivor) }, nil
}

// checkForceNewCluster returns a refusal unless the member is a halted voter that matches the request.
func checkForceNewCluster(v View, req memberapi.ForceNewClusterRequest) *memberapi.Refusal {
	switch {
	case v.State != memberapi.StateHalted || req.Grant == "" || v.Record.Halted != req.Grant:
		return memberapi.Refuse(v.Reason, "etcd is not halted on this occasion. Halt it first. %s", v.Message)
	case v.LogEnd == nil || *v.LogEnd != req.Log:
		return memberapi.Refuse("", "The log ends elsewhere: %+v. Read the report again.", v.LogEnd)
	case req.Origin.MinRevision <= 0:
		return memberapi.Refuse("", "The request has no minimum revision, so the revisions of lost writes would be used again.")
	}
	if err := req.Origin.Begin(1, 0).Validate(); err != nil { // the ID and the revision are not known yet
		return memberapi.Refuse("", "The request cannot be used: %v.", err)
	}
	// A member that is missing from its own member list has never caught up.
	if self, listed := v.Members.ByID(req.MemberID); !listed || self.IsLearner {
		return memberapi.Refuse("", "The member is a learner, or its database does not list it: it may lack what was acknowledged. Choose a voter.")
	}
	return nil
}
