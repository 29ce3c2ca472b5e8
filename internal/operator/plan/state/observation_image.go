package state

import "github.com/quorate/quorate/internal/lib/advice"

// MemberImage compares the image in the pod template with the operator's (decision 0013).
type MemberImage struct {
	// Current is the image in the pod template. Desired is the operator's image for the next etcd version.
	Current, Desired string
	// Kept is true if they differ although the etcd version does not change. Only then are the next fields set.
	Kept bool
	// Validation is the state of the pod that runs Desired with the current spec. It has also failed while that pod cannot start.
	Validation Validation
	// ValidationError explains a failure, and is worded to follow "because".
	ValidationError string
	Advice          []advice.Advice
	// ValidatorPod is the name of that pod. It is empty if there is none, or it is being deleted.
	ValidatorPod string
	// Queued is true if the operator runs too many of these pods to start another.
	Queued bool
}
