package decision

import (
	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/lib/message"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// BlockedDryRun is the result of a dry run whose restore could not begin. While the outage is new there is no result yet,
// because the obstacle may be one slow answer.
func BlockedDryRun(c *state.Cluster, obstacle message.Message) RestoreStatus {
	if c.OutageIsNew && c.IsFormed() {
		return RestoreStatus{Reason: reason.MembersUnreachable,
			Message: message.New("A member has just become unavailable. The dry run waits to see whether this lasts")}
	}
	obstacle = WithholdLastResorts(c, Decision{Message: obstacle}).Message
	return RestoreStatus{Reason: reason.DryRunBlocked, Message: message.New("A real restore could not begin now").Join(obstacle.AsNote())}
}

// AsRestoreStatus returns the status of an EtcdRestore that waits for what d reports.
func (d Decision) AsRestoreStatus(c *state.Cluster) RestoreStatus {
	d = WithholdLastResorts(c, d)
	return RestoreStatus{Blocked: d.Outcome == OutcomeBlocked, Reason: d.Reason, Message: d.Message}
}

// RestoreProgress is the step of an EtcdRestore, as its status.progress shows it.
type RestoreProgress struct {
	Step string
	// Percent is set for the step Starting, and Copy for the step Restoring.
	Percent int
	Copy    memberapi.Transfer
}

// RestoreStatus is the progress of an EtcdRestore, from which its conditions are derived.
type RestoreStatus struct {
	Complete bool
	// Blocked is true if there is no progress until the user follows the advice in the message.
	Blocked bool
	// Failed is true if the EtcdRestore must never run, whatever happens to the cluster later.
	Failed bool
	// Delayed is true if the EtcdRestore may run but has not begun, and waits for anything but its verification or a running backup.
	Delayed bool
	// Expiry says what happens to status.expiryTime.
	Expiry  RestoreExpiry
	Reason  reason.Reason
	Message message.Message
	// Progress is set while the restore is running or is the next to run.
	Progress *RestoreProgress
	// PreviewedTimeline is the timeline that a dry run would replace.
	PreviewedTimeline etcd.ClusterID
	// PreviewedPoint is the state that a dry run has selected, or nil.
	PreviewedPoint *state.RestorePoint
	// NeedsPreviewJob is true if a dry run has no result until a Job is created to select its source.
	NeedsPreviewJob bool
}

// RestoreExpiry is the change to the expiry time of an EtcdRestore.
type RestoreExpiry int

const (
	// ExpiryCleared means that the EtcdRestore may wait without a limit.
	ExpiryCleared RestoreExpiry = iota
	// ExpiryRunning means that the time is set, unless it is set already.
	ExpiryRunning
	// ExpiryUnchanged means that it is not known yet whether the cluster is down.
	ExpiryUnchanged
)
