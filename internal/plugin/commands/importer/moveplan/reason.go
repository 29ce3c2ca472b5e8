package moveplan

// Reason tells why a run ends, or turns around. The command has a message for each.
type Reason string

// The run has reached its goal.
const (
	// HasMoved means that the target is open, and the move is complete.
	HasMoved Reason = "HasMoved"
	// Repaired means that the source of a completed move is down, and its Services lead to the target.
	Repaired Reason = "Repaired"
	// RolledBack means that the move no longer blocks writes to the source, and has left nothing that it may delete.
	RolledBack Reason = "RolledBack"
	// NothingToUndo means that no move has a record, a claim or a fence.
	NothingToUndo Reason = "NothingToUndo"
	// Previewed and AlreadyBegun end a dry run, or one that only prepares.
	Previewed    Reason = "Previewed"
	AlreadyBegun Reason = "AlreadyBegun"
)

// A step has failed.
const (
	// StepFailed is any error, including a timeout and Ctrl-C.
	StepFailed Reason = "StepFailed"
	// CleanupFailed is StepFailed after the fence was lifted.
	CleanupFailed Reason = "CleanupFailed"
	// Declined means that the user has not confirmed a question.
	Declined Reason = "Declined"
	// NotGivenUp is Declined for a question that needs Explicit consent.
	NotGivenUp Reason = "NotGivenUp"
	// NotStopped means that the user has not confirmed the stop of an external source, and StillAnswers that a member contradicts it.
	NotStopped   Reason = "NotStopped"
	StillAnswers Reason = "StillAnswers"
)

// The source cannot be moved.
const (
	SourceSilent  Reason = "SourceSilent"
	SourceFull    Reason = "SourceFull"
	SourceCorrupt Reason = "SourceCorrupt"
	// OtherImport means that the source has the fence of another move, and ClaimedByOther that it has the claim of one.
	OtherImport    Reason = "OtherImport"
	ClaimedByOther Reason = "ClaimedByOther"
)

// The source has changed since it was fenced, so the copy may be incomplete.
const (
	FenceLifted     Reason = "FenceLifted"
	RevisionChanged Reason = "RevisionChanged"
	UsersChanged    Reason = "UsersChanged"
)

// Another command, or another tool, has changed the move.
const (
	CanceledByOther  Reason = "CanceledByOther"
	ContinuedByOther Reason = "ContinuedByOther"
	TargetDeleted    Reason = "TargetDeleted"
	// ClaimRemoved and RecordRemoved mean that an annotation of an unfinished move is gone.
	ClaimRemoved  Reason = "ClaimRemoved"
	RecordRemoved Reason = "RecordRemoved"
	// SourceReplaced means that the StatefulSet was created after the move, and ChangedSinceQuestion that it changed during a repair.
	SourceReplaced       Reason = "SourceReplaced"
	ChangedSinceQuestion Reason = "ChangedSinceQuestion"
)

// The command does not apply.
const (
	// NothingWaitsForStop refuses Options.IsSourceStopped.
	NothingWaitsForStop Reason = "NothingWaitsForStop"
	// NotServingCopy means that a cluster has the name of a deleted target, and does not have its fence yet.
	NotServingCopy Reason = "NotServingCopy"
	// CopyWithoutRecord is a cluster that serves a copy, and has no record or claim. Only the user knows whose copy that is.
	CopyWithoutRecord Reason = "CopyWithoutRecord"
	// NotCreatedByImport is a cluster with spec.bootstrap.from that the user has applied.
	NotCreatedByImport Reason = "NotCreatedByImport"
	// FenceOfMovingCluster and FenceOfOpenCluster mean that a fence belongs to a cluster with another name.
	FenceOfMovingCluster Reason = "FenceOfMovingCluster"
	FenceOfOpenCluster   Reason = "FenceOfOpenCluster"
)

// The move cannot be undone.
const (
	// AboutToOpen means that the claim is committed. MayHaveWrites means that the target is, or was, allowed to accept writes.
	AboutToOpen    Reason = "AboutToOpen"
	MayHaveWrites  Reason = "MayHaveWrites"
	CannotRestart  Reason = "CannotRestart"
	SourceLostData Reason = "SourceLostData"
	// SourceMayBeEmpty means that the source has restarted without the fence. An empty etcd can reach any revision.
	SourceMayBeEmpty Reason = "SourceMayBeEmpty"
)

func (r Reason) isSourceChange() bool {
	return r == FenceLifted || r == RevisionChanged || r == UsersChanged
}
