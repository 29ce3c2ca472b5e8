package decision

import (
	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/lib/etcd"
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
	Message string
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

func Act(a action.Action, reasonCode reason.Reason, message string) *Decision {
	return &Decision{Outcome: OutcomeAct, Action: a, Reason: reasonCode, Message: message}
}

func Wait(reasonCode reason.Reason, message string) *Decision {
	return &Decision{Outcome: OutcomeWait, Reason: reasonCode, Message: message}
}

func Blocked(reasonCode reason.Reason, message string) *Decision {
	return &Decision{Outcome: OutcomeBlocked, Reason: reasonCode, Message: message}
}

// Func returns a decision, or nil if its rule does not apply.
type Func func(*state.Cluster) *Decision
