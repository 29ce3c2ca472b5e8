package moveplan

// Step is one thing to do. Steps are comparable, so a wait lasts while Next returns an equal one.
type Step struct {
	Action Action
	// Reason is set for End and Cancel.
	Reason Reason
	// Record and Claim are the values that an action writes.
	Record Record
	Claim  Claim
	// WatchesSource asks to inspect the source during the step, and to fail the step if Inspection.FindChange finds a change.
	WatchesSource bool
	// Consent is set for AskToGiveUp and AskToRepair. Other steps have the zero value.
	Consent Consent
}

// Consent is the kind of answer that a question needs.
type Consent uint8

const (
	// Ordinary consent is also given by --yes.
	Ordinary Consent = iota
	// Implied consent needs no answer, because nothing can be lost.
	Implied
	// Explicit consent gives up a source that may have accepted writes, or still accepts them. --yes never gives it, because a
	// script has passed that flag before the state arose.
	Explicit
)

// Action is what a step does.
type Action uint8

// The actions, in the order of a move, of the way back, and of a repair.
const (
	// End ends the command.
	End Action = iota
	// Cancel turns a failed run around. Restart does that for the move of an earlier command, which cannot be used.
	Cancel
	Restart
	// StartOver forgets a move that was rolled back.
	StartOver

	// Connect connects to the source's etcd.
	Connect
	// CheckSource checks the permissions in the source, and that it does not store this Kubernetes.
	CheckSource
	// Inspect reads an Inspection over a new connection, because the pods may have been replaced. Recheck keeps the connection.
	Inspect
	Recheck
	// AwaitSource repeats Inspect until the source answers. It keeps the Service by which the members find each other restored.
	AwaitSource
	// FindFences is Inspect, and also looks for the clusters to which the fences belong.
	FindFences
	// CheckStopped fails with StillAnswers unless every member of an external source is silent.
	CheckStopped

	// PlanTarget builds the target's manifest, and checks that the move can succeed. PrintTarget prints it for a dry run.
	PlanTarget
	PrintTarget
	CreateTarget
	// ShareCredentials writes the Secret with which the operator's Job reads the source.
	ShareCredentials
	AwaitOperator
	AwaitRehearsal
	// PrintPrepared and AskToMove show the expected pause, and what will change.
	PrintPrepared
	AskToMove

	// TakeClaim saves in the claim what the move will change.
	TakeClaim
	// KeepUnreadyPods lets the Services keep the old pods, whose readiness probes fail under the fence.
	KeepUnreadyPods
	RecordFence
	RaiseFence
	AwaitCopy
	// AskToGiveUp asks whether to stop a source that cannot show that it is unchanged. It fails with NotGivenUp unless the user agrees.
	AskToGiveUp
	RecordCopy

	RedirectServices
	StopSource
	// AwaitStop deletes the source's pods until none is left.
	AwaitStop
	// AskToStop asks the user to stop an external source. It fails with NotStopped unless the user confirms that.
	AskToStop
	// CommitClaim forbids an undo, even if the target is deleted.
	CommitClaim
	// Open lets the operator lift the target's fence.
	Open
	AwaitOpen
	// CompleteClaim removes the advice to continue from the source.
	CompleteClaim
	// RefreshServices is RedirectServices again. A controller may have listed the old pods while they stopped.
	RefreshServices
	// RemoveRecord gives the target the spec of the user's manifest.
	RemoveRecord

	AskToUndo
	// BeginUndo forbids stopping and opening. Resume takes that back.
	BeginUndo
	Resume
	// StartSource first restores the Service by which the members find each other.
	StartSource
	// CancelClaim makes an undo final.
	CancelClaim
	// RestoreServices leads the Services to the source, and keeps its pods that are not ready.
	RestoreServices
	// CancelRecord also records the target's PVCs. SaveRecord copies the record to the move's Secret, which outlives the target.
	CancelRecord
	SaveRecord
	DeleteTarget
	AwaitTargetPods
	LiftFence

	AwaitReadiness
	// ReleaseServices makes the Services what they were before the move.
	ReleaseServices
	RemoveClaim
	// DeleteVolumes deletes the PVCs and CAs that the canceled record names, unless a cluster has the target's name.
	DeleteVolumes
	DeleteSecret

	AskToRepair
	// RenewOldNames and RenewClaim restore the annotations of a completed move.
	RenewOldNames
	RenewClaim

	actionCount
)

// Kind groups the actions by what they touch.
type Kind uint8

const (
	// Local changes nothing outside the command.
	Local Kind = iota
	// Question waits for the user.
	Question
	// Wait lasts until another step is due.
	Wait
	// InspectsSource has an Inspection as its result.
	InspectsSource
	// ChangesFence writes to the source's etcd.
	ChangesFence
	// WritesRecord and WritesClaim are outdated unless Target.Permits or Source.Permits allows them.
	WritesRecord
	WritesClaim
	// WritesObjects changes other objects of Kubernetes.
	WritesObjects
)

var actions = [actionCount]struct {
	name string
	kind Kind
}{
	End: {"End", Local}, Cancel: {"Cancel", Local}, Restart: {"Restart", Local}, StartOver: {"StartOver", Local},

	Connect: {"Connect", Local}, CheckSource: {"CheckSource", Local}, CheckStopped: {"CheckStopped", Local},
	Inspect: {"Inspect", InspectsSource}, Recheck: {"Recheck", InspectsSource},
	AwaitSource: {"AwaitSource", InspectsSource}, FindFences: {"FindFences", InspectsSource},

	PlanTarget: {"PlanTarget", Local}, PrintTarget: {"PrintTarget", Local},
	CreateTarget: {"CreateTarget", WritesObjects}, ShareCredentials: {"ShareCredentials", WritesObjects},
	AwaitOperator: {"AwaitOperator", Wait}, AwaitRehearsal: {"AwaitRehearsal", Wait},
	PrintPrepared: {"PrintPrepared", Local}, AskToMove: {"AskToMove", Question},

	TakeClaim: {"TakeClaim", WritesClaim}, KeepUnreadyPods: {"KeepUnreadyPods", WritesObjects},
	RecordFence: {"RecordFence", WritesRecord}, RaiseFence: {"RaiseFence", ChangesFence}, AwaitCopy: {"AwaitCopy", Wait},
	AskToGiveUp: {"AskToGiveUp", Question}, RecordCopy: {"RecordCopy", WritesRecord},

	RedirectServices: {"RedirectServices", WritesObjects}, StopSource: {"StopSource", WritesClaim},
	AwaitStop: {"AwaitStop", Wait}, AskToStop: {"AskToStop", Question},
	CommitClaim: {"CommitClaim", WritesClaim}, Open: {"Open", WritesRecord}, AwaitOpen: {"AwaitOpen", Wait},
	CompleteClaim: {"CompleteClaim", WritesClaim}, RefreshServices: {"RefreshServices", WritesObjects}, RemoveRecord: {"RemoveRecord", WritesObjects},

	AskToUndo: {"AskToUndo", Question}, BeginUndo: {"BeginUndo", WritesClaim}, Resume: {"Resume", WritesClaim},
	StartSource: {"StartSource", WritesClaim}, CancelClaim: {"CancelClaim", WritesClaim}, RestoreServices: {"RestoreServices", WritesObjects},
	CancelRecord: {"CancelRecord", WritesRecord}, SaveRecord: {"SaveRecord", WritesObjects}, DeleteTarget: {"DeleteTarget", WritesObjects},
	AwaitTargetPods: {"AwaitTargetPods", Wait}, LiftFence: {"LiftFence", ChangesFence},

	AwaitReadiness: {"AwaitReadiness", Wait}, ReleaseServices: {"ReleaseServices", WritesObjects}, RemoveClaim: {"RemoveClaim", WritesClaim},
	DeleteVolumes: {"DeleteVolumes", WritesObjects}, DeleteSecret: {"DeleteSecret", WritesObjects},

	AskToRepair: {"AskToRepair", Question}, RenewOldNames: {"RenewOldNames", WritesObjects}, RenewClaim: {"RenewClaim", WritesClaim},
}

func (a Action) String() string { return actions[a].name }

// Kind returns what the action touches.
func (a Action) Kind() Kind { return actions[a].kind }

// isCleanup reports whether an action is due only once the move no longer blocks writes.
func (a Action) isCleanup() bool {
	return a == AwaitReadiness || a == ReleaseServices || a == RemoveClaim || a == DeleteVolumes || a == DeleteSecret
}

func do(a Action) Step { return Step{Action: a} }

func end(why Reason) Step { return Step{Action: End, Reason: why} }

// Run.Done has a bit for each action.
const _ uint64 = 1 << (actionCount - 1)
