package decision

import (
	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/lib/message"
	"github.com/quorate/quorate/internal/operator/plan/action"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// Outcome is the kind of a Decision.
type Outcome string

const (
	// OutcomeAct means that the controller must perform the Action, and then observe again.
	OutcomeAct Outcome = "Act"
	// OutcomeWait means that the cluster is expected to make progress without an action.
	OutcomeWait Outcome = "Wait"
	// OutcomeBlocked means that there is no progress until the user follows the advice in the message.
	OutcomeBlocked Outcome = "Blocked"
	// OutcomeSteady means that the cluster is in its desired state.
	OutcomeSteady Outcome = "Steady"
)

// Decision is the result of Next. Reason and Message are always set.
type Decision struct {
	Outcome Outcome
	// Rule is the name of the rule that decided.
	Rule string
	// Action is set when Outcome is OutcomeAct.
	Action  action.Action
	Reason  reason.Reason
	Message message.Message
	// IsWarning is true for an action whose Event is a Warning.
	IsWarning bool
	// NeedsLastingOutage is true for a blocked decision whose cause may be one slow answer. See IfLasting.
	NeedsLastingOutage bool
	// Phase is set by the rules that handle a cluster whose members are not all available.
	Phase Phase
	// PendingApproval is the restart that waits for approval, or nil.
	PendingApproval *Approval
	// Replaceable lists the unavailable members that the message offers to declare lost.
	Replaceable []etcd.MemberID
	// NeedsRolloutSlot is true for a step that counts against the limit on concurrent rollouts. If no slot is free, the
	// controller decides again with Observation.RolloutLimitReached.
	NeedsRolloutSlot bool
	// NeedsValidationSlot is the same for the limit on concurrent validations of a new image, and MemberImage.Queued.
	NeedsValidationSlot bool
}

// Phase classifies the availability of a cluster independently of the Reason, which names the nearest cause.
type Phase string

const (
	// PhaseBootstrap means that the cluster is not formed yet.
	PhaseBootstrap Phase = "Bootstrap"
	// PhaseRecovery means that a recovery from a survivor is requested or in progress.
	PhaseRecovery Phase = "Recovery"
	// PhaseNoQuorum means that a formed cluster answers no linearizable read.
	PhaseNoQuorum Phase = "NoQuorum"
	// PhaseHeld means that the members do not run, because their data may not be the newest.
	PhaseHeld Phase = "Held"
	// PhaseDegraded means that the cluster has a quorum, and waits for an unhealthy voter.
	PhaseDegraded Phase = "Degraded"
)

// Approval identifies one restart of a supervised update.
type Approval struct {
	Member etcd.MemberName
	// Change is the hash of the desired pod template, followed by that of the CA bundle if the member must load a new one.
	Change string
}

// Value returns the value of the annotation etcd.quorate.dev/approve that approves this restart.
func (a Approval) Value() string { return string(a.Member) + "@" + a.Change }

// Act returns the decision to perform an action. cause has whole sentences.
func Act(a action.Action, reasonCode reason.Reason, cause string) *Decision {
	return &Decision{Outcome: OutcomeAct, Action: a, Reason: reasonCode, Message: message.New(cause)}
}

// Wait returns the decision to wait for something that needs no user.
func Wait(reasonCode reason.Reason, cause string) *Decision {
	return &Decision{Outcome: OutcomeWait, Reason: reasonCode, Message: message.New(cause)}
}

// Blocked returns the decision to stop until a user follows the advice. The stories require that there is some.
func Blocked(reasonCode reason.Reason, cause string, a ...advice.Advice) *Decision {
	return &Decision{Outcome: OutcomeBlocked, Reason: reasonCode, Message: message.New(cause, a...)}
}

// Join adds a message to that of d, and returns d, which may be nil.
func (d *Decision) Join(m message.Message) *Decision {
	if d != nil {
		d.Message = d.Message.Join(m)
	}
	return d
}

// Advise is Join for advice.
func (d *Decision) Advise(a ...advice.Advice) *Decision { return d.Join(message.Message{Advice: a}) }

// Note is Join for sentences that follow the cause.
func (d *Decision) Note(sentences ...string) *Decision {
	return d.Join(message.Message{Notes: sentences})
}

// Note is what a user must know, whichever rule has decided. The zero value adds nothing.
type Note struct {
	message.Message
	// Blocks is true if only the user can end what the note describes. It counts once the note's advice is no longer withheld.
	Blocks bool
	// IsBestAdvice is true if the note knows the cause better than the rule does, so that its advice comes first.
	IsBestAdvice bool
}

// Func returns a decision, or nil if its rule does not apply.
type Func func(*state.Cluster) *Decision
