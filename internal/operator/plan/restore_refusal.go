package plan

import (
	"fmt"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/lib/message"
	"github.com/quorate/quorate/internal/operator/plan/decision"
	"github.com/quorate/quorate/internal/operator/plan/lifecycle"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// RestoreRefusal returns the status of an EtcdRestore that state.Observation.JudgeRestore does not allow, and otherwise nil.
func RestoreRefusal(o *state.Observation, request *state.RestoreRequest) *decision.RestoreStatus {
	remove := advice.DeleteRestore.With("restore", request.Name).Proven()
	reapply := advice.ApplyRestoreAgain.With("id", o.TimelineToReplace()).Proven()
	rename := advice.RenameRestore.With("restore", request.Name).Proven()
	switch o.JudgeRestore(request) {
	case state.RestoreUndecided:
		if o.TimelineToReplace() == 0 {
			return &decision.RestoreStatus{Reason: reason.Forming, Message: lifecycle.AwaitFirstTimeline().Message}
		}
		return &decision.RestoreStatus{Reason: reason.Forming, Message: message.Newf(
			"The cluster has not formed, and no volume is known to have the cluster ID %s. If those volumes are lost, this EtcdRestore never runs",
			request.ReplacesClusterID).Advise(reapply)}
	case state.RestoreWithoutClusterID:
		return &decision.RestoreStatus{Blocked: true, Reason: reason.ClusterIDRequired, Message: message.New(
			"This EtcdRestore does not name the ID of the cluster whose data it replaces, so nothing was changed",
			advice.NameClusterID.With("restore", request.Name, "id", o.TimelineToReplace()).Proven())}
	case state.RestoreOfOtherTimeline:
		return otherTimelineStatus(o, request, remove, reapply)
	case state.RestoreUnneeded:
		return &decision.RestoreStatus{Blocked: true, Failed: true, Reason: reason.QuorumAvailable, Message: message.New(
			"The cluster had a quorum, so no recovery was needed. This EtcdRestore will not run, even if quorum is lost later", remove)}
	case state.RestoreUnneededBefore:
		return &decision.RestoreStatus{Blocked: true, Failed: true, Reason: reason.QuorumAvailable, Message: message.New(
			"An EtcdRestore of this name was applied while the cluster had a quorum. It was not meant for this outage, and will not run", remove, rename)}
	case state.RestoreRepeated:
		return &decision.RestoreStatus{Blocked: true, Failed: true, Reason: reason.AlreadyRestored, Message: message.New(
			"An EtcdRestore of this name has already run, and the cluster is back on the volumes from before it. "+
				"This EtcdRestore changes nothing and will not run", remove, rename)}
	case state.RestoreExpired:
		return &decision.RestoreStatus{Blocked: true, Failed: true, Reason: reason.RestoreExpired, Message: message.Newf(
			"This EtcdRestore could not begin for %d minutes while the cluster served. It has changed nothing and will not run, "+
				"because it would replace the writes since then", state.RestoreExpiryMinutes).Advise(remove, rename)}
	default:
		return nil
	}
}

// otherTimelineStatus tells an EtcdRestore that made the current timeline from one that is outdated. A copy of the
// former is not complete, because it may name another backup than the original.
func otherTimelineStatus(o *state.Observation, request *state.RestoreRequest, next ...advice.Advice) *decision.RestoreStatus {
	current := o.KnownTimeline()
	status := &decision.RestoreStatus{Blocked: true, Failed: true, Reason: reason.ClusterIDMismatch}
	cause := fmt.Sprintf("spec.replacesClusterID is %s, but the cluster has the ID %s.", request.ReplacesClusterID, o.Record.ClusterID)
	switch {
	case current == nil:
		status.Failed = o.HasQuorum() // Members that are starting may still report that this restore made their timeline.
	case current.Request.UID == request.UID:
		return new(RestoreComplete(request.BackupSource.OriginUnchecked)) // The EtcdCluster has lost its record of the restore.
	case !current.Supersedes(request.ReplacesClusterID):
	case current.Request.Kind == "EtcdRestore" && current.Request.Name == request.Name:
		status.Reason = reason.AlreadyRestored
		cause = fmt.Sprintf("An EtcdRestore of this name has already changed the cluster ID from %s to %s.", request.ReplacesClusterID, current.ID)
	default:
		cause = fmt.Sprintf("An earlier restore has already replaced the cluster ID %s. The cluster now has the ID %s.", request.ReplacesClusterID, current.ID)
	}
	status.Message = message.New(cause, next...).Note("This EtcdRestore changes nothing and will not run")
	return status
}
