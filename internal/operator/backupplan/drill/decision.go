package drill

import "time"

// Action is the change that the controller makes for a drill.
type Action string

// A Decision has at most one of these actions.
const (
	// None changes nothing.
	None Action = ""
	// Begin creates the temporary cluster of a drill.
	Begin Action = "BeginDrill"
	// Record writes the result of a drill to the status.
	Record Action = "RecordDrill"
	// Remove deletes the temporary cluster of a drill.
	Remove Action = "RemoveDrill"
)

// Reason is the condition reason for the state of a schedule's drills. A Decision may also carry the reason of a
// schedule.Decision.
type Reason string

// Reasons for the state of drills.
const (
	// ReasonDrilling: a drill is running.
	ReasonDrilling Reason = "Drilling"
	// ReasonDrillEqual: the last drill restored a cluster with the data that was backed up.
	ReasonDrillEqual Reason = "DrillEqual"
	// ReasonDrillDifferent: the last drill restored a cluster whose data differs from the data that was backed up.
	// Next: Do not rely on that backup. Create another one, and find out who wrote to the store.
	ReasonDrillDifferent Reason = "DrillDifferent"
	// ReasonDrillNotComparable: the last drill restored a cluster, but there was nothing to compare its data with.
	// Next: None. If this repeats: docs/backup.md#drills.
	ReasonDrillNotComparable Reason = "DrillNotComparable"
	// ReasonDrillFailed: the last drill could not restore a cluster.
	// Next: Fix the cause that the message gives, or wait for the schedule's next backup.
	ReasonDrillFailed Reason = "DrillFailed"
	// ReasonDrillTimedOut: the last drill took longer than spec.drill.timeout.
	// Next: Fix the cause that the message names, or raise the timeout.
	ReasonDrillTimedOut Reason = "DrillTimedOut"
	// ReasonDrillNameTaken: an EtcdCluster with the name of the drill exists and does not belong to the schedule.
	// Next: Delete it only if it is not needed. Or wait for the next drill, which has another name.
	ReasonDrillNameTaken Reason = "DrillNameTaken"
	// ReasonDrillRefused: Kubernetes rejects the EtcdCluster of the drill, for example because of a ResourceQuota.
	// Next: Fix the cause that the message names, or remove spec.drill.
	ReasonDrillRefused Reason = "DrillRefused"
	// ReasonBadDrill: spec.drill is invalid.
	// Next: Correct the field that the message names.
	ReasonBadDrill Reason = "BadDrill"
	// ReasonNoCluster: there is no EtcdCluster whose spec a drill could copy.
	// Next: Create the cluster, or remove spec.drill.
	ReasonNoCluster Reason = "ClusterNotFound"
	// ReasonClusterNotReady: a drill is due and waits until the EtcdCluster is Ready.
	ReasonClusterNotReady Reason = "ClusterNotReady"
)

// Result is the result of a drill.
type Result string

// Values of Result. They match those of v1alpha1.DrillResult.
const (
	Equal         Result = "Equal"
	Different     Result = "Different"
	NotComparable Result = "NotComparable"
	Failed        Result = "Failed"
	TimedOut      Result = "TimedOut"
)

// Outcome describes a finished drill.
type Outcome struct {
	Run
	Result Result
	// Duration is the time until the temporary cluster was serving, or zero if it never served.
	Duration time.Duration
	Message  string
	// VerifiedSegments counts the segments of the archive that the Job has verified and merged.
	VerifiedSegments int64
}

// Decision is the next action for a schedule's drills and the status to report.
type Decision struct {
	Action Action
	// Name is the temporary cluster, Backup is the EtcdBackup that it restores, and ActionMessage explains the action
	// to the user. They are set only with an Action. Slot is the scheduled time, and is set only with Begin.
	Name, Backup  string
	Slot          time.Time
	ActionMessage string
	// Outcome is set only with Record.
	Outcome Outcome

	// Reason and Message describe the current state. They change only when the state does, never because time passes.
	// Warn is true if the state needs the user's attention.
	Reason  Reason
	Message string
	Warn    bool
	// NextRun is the start time of the next drill, or zero if it is unknown.
	NextRun time.Time
	// RequeueAfter is the longest time until the next reconcile. Zero means that only a change triggers one.
	RequeueAfter time.Duration
}
