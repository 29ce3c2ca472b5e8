package drill

import "time"

// Action is what is to be done.
type Action string

// The actions; at most one is taken at a time.
const (
	// None: nothing.
	None Action = ""
	// Begin creates the throw-away cluster of a drill.
	Begin Action = "BeginDrill"
	// Record writes down what a drill showed.
	Record Action = "RecordDrill"
	// Remove deletes the throw-away cluster of a drill.
	Remove Action = "RemoveDrill"
)

// Reason says in one word what is with drills. Those of schedule.Decision are used
// besides these.
type Reason string

// The reasons.
const (
	// ReasonDrilling: a drill is running.
	ReasonDrilling Reason = "Drilling"
	// ReasonDrillEqual: the last drill restored a cluster with the data that was backed up.
	ReasonDrillEqual Reason = "DrillEqual"
	// ReasonDrillDifferent: the last drill restored a cluster with other data than was backed up.
	// Next: Do not rely on that backup. Make another one, and find out who wrote to the store.
	ReasonDrillDifferent Reason = "DrillDifferent"
	// ReasonDrillNotComparable: the last drill restored a cluster, but there was nothing to compare its data with.
	// Next: None. If it repeats: docs/backup.md#drills.
	ReasonDrillNotComparable Reason = "DrillNotComparable"
	// ReasonDrillFailed: the last drill restored no cluster.
	// Next: Fix the cause that the message gives, or wait for the schedule's next backup.
	ReasonDrillFailed Reason = "DrillFailed"
	// ReasonDrillTimedOut: the last drill took longer than spec.drill.timeout.
	// Next: Fix what the message names, or raise the timeout.
	ReasonDrillTimedOut Reason = "DrillTimedOut"
	// ReasonDrillNameTaken: an EtcdCluster with the name of the drill exists and does not belong to the schedule.
	// Next: Delete it only if nobody needs it. Or wait for the next drill, which has another name.
	ReasonDrillNameTaken Reason = "DrillNameTaken"
	// ReasonDrillRefused: Kubernetes refuses the EtcdCluster of the drill, for example because of a ResourceQuota.
	// Next: Fix what the message names, or remove spec.drill.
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

// Result is what a drill showed.
type Result string

// The results.
const (
	Equal         Result = "Equal"
	Different     Result = "Different"
	NotComparable Result = "NotComparable"
	Failed        Result = "Failed"
	TimedOut      Result = "TimedOut"
)

// Outcome is what a drill has come to.
type Outcome struct {
	Begun
	Result Result
	// Took is how long it was until the cluster served; zero where it never did.
	Took    time.Duration
	Message string
}

// Decision is what is to be done, and what is to be shown.
type Decision struct {
	Action Action
	// Name is the throw-away cluster's, Backup what it restores, Slot what it is made
	// for; Why says it to a person. Only with an Action; Slot with Begin.
	Name, Backup string
	Slot         time.Time
	Why          string
	// Outcome goes with Record.
	Outcome Outcome

	// Reason and Message say how drills are now, and change only when something
	// happens, never because time passes. Warn: a person should look.
	Reason  Reason
	Message string
	Warn    bool
	// Next is when the next drill begins; zero while that is not known.
	Next time.Time
	// After is when to look again, at the latest; zero: on a change.
	After time.Duration
}
