package state

import (
	"slices"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/lib/advice"
)

// Cause classifies a message from another program. Package observe/classify assigns it, so that no rule reads text.
// It is empty for a message that is not recognized.
type Cause string

// Causes for which the scheduler rules out a node.
const (
	CauseInsufficientResources Cause = "InsufficientResources"
	CauseNodeSelector          Cause = "NodeSelector"
	CausePodAffinity           Cause = "PodAffinity"
	CauseTaint                 Cause = "Taint"
	CauseNodeCordoned          Cause = "NodeCordoned"
	CauseTopologySpread        Cause = "TopologySpread"
	CauseVolumeNodeAffinity    Cause = "VolumeNodeAffinity"
	CauseVolumeUnbound         Cause = "VolumeUnbound"
)

// Causes for which the API server rejects a request.
const (
	CauseQuotaExceeded Cause = "QuotaExceeded"
	CauseForbidden     Cause = "Forbidden"
	// CauseOverridden means that the API server accepts a write, but admission or another controller undoes it.
	CauseOverridden Cause = "Overridden"
	// CauseTransient means that a background action failed without being rejected.
	CauseTransient Cause = "Transient"
)

// Causes for which a connection to a member fails.
const (
	CauseConnectionRefused Cause = "ConnectionRefused"
	CauseTLSHandshake      Cause = "TLSHandshake"
	// CauseCertificateTime means that the operator's certificate has expired or is not valid yet, by the member's clock.
	CauseCertificateTime Cause = "CertificateTime"
)

// Failure is a failed request to the API server or to a member. The zero value means that nothing failed.
type Failure struct {
	Cause Cause
	// Message is a clause for people, without a final period.
	Message string
	// Advice is set if the action knows how to end its failure.
	Advice advice.Advice
}

// Failed reports whether there is a failure.
func (f Failure) Failed() bool { return f != Failure{} }

// Problem is an obstacle outside of Quorate, with the reason and the message for a condition.
type Problem struct {
	Reason reason.Reason
	// Message is the cause, without advice and without a last period.
	Message string
	Advice  []advice.Advice
	// Transient is true if the problem is likely to resolve itself, for example while a node is being added for the pod.
	Transient bool
	// Causes are the scheduler's causes if Reason is Unschedulable.
	Causes []Cause
}

// Has reports whether the problem has this cause. It is false for nil.
func (p *Problem) Has(cause Cause) bool { return p != nil && slices.Contains(p.Causes, cause) }
