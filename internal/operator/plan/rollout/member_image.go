package rollout

import (
	"fmt"
	"slices"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/operator/plan/action"
	"github.com/quorate/quorate/internal/operator/plan/decision"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// UpdateMemberImage replaces the image that a cluster keeps, once a pod has run with the operator's. A pod that cannot
// pull it stays, so that the kubelet notices when the image appears. The rule needs no quorum, because the kept image may be gone.
func UpdateMemberImage(c *state.Cluster) *decision.Decision {
	switch image := c.Image; {
	case !image.Kept || c.StatefulSetReplicas == state.NoStatefulSet:
		return nil
	case image.ValidatorPod != "" && lacksQuota(&c.Observation):
		return decision.Act(action.DeleteObjects{Objects: []string{"Pod/" + image.ValidatorPod}}, reason.UpdatingObjects,
			fmt.Sprintf("Deleting Pod/%s, because a member needs its share of the ResourceQuota.", image.ValidatorPod))
	case c.Template.Changes.Any() || UnusableImageProblem(&c.Observation) != nil: // A rollout takes the image with it. See UpdateTemplate.
		return nil
	case image.Validation == state.ValidationPassed:
		return decision.Act(action.UpdateImage{Image: image.Desired}, reason.UpdatingObjects,
			fmt.Sprintf("The member image %s works. Each member gets it at its next restart.", image.Desired))
	case image.Queued || IsAwaitingPodCreation(&c.Observation):
		return nil
	}
	d := startImageValidation(c)
	if d != nil {
		d.NeedsValidationSlot = !slices.ContainsFunc(c.Members, func(m state.Member) bool { return m.HasLastingProblem() || m.RefusesToStart() })
	}
	return d
}

// startImageValidation returns nil if the validation has already started.
func startImageValidation(c *state.Cluster) *decision.Decision {
	if c.Image.Validation != "" {
		return nil
	}
	return decision.Act(action.ValidateImage{Image: c.Image.Desired}, reason.MemberImagePending,
		fmt.Sprintf("Checking whether the member image %s works.", c.Image.Desired))
}

// IsImageUndecided reports whether a rollout must wait to learn which image it uses: the operator's if that works, and
// otherwise the kept one.
func IsImageUndecided(c *state.Cluster) bool {
	return c.Image.Kept && c.Image.Validation != state.ValidationPassed && UnusableImageProblem(&c.Observation) == nil
}

// IsAwaitingPodCreation reports whether the StatefulSet is about to create a pod, whose quota no other pod may take.
func IsAwaitingPodCreation(o *state.Observation) bool {
	expected := o.Members[:min(len(o.Members), max(0, o.StatefulSetReplicas))]
	return slices.ContainsFunc(expected, func(m state.Member) bool { return m.Pod == state.PodAbsent && m.Problem == nil })
}

func lacksQuota(o *state.Observation) bool {
	return slices.ContainsFunc(o.Members, func(m state.Member) bool { return m.Problem != nil && m.Problem.Reason == reason.QuotaExceeded })
}

// CannotPullOperatorImage reports whether the pod of a member has the operator's member image, and cannot pull it.
func CannotPullOperatorImage(o *state.Observation) bool {
	return slices.ContainsFunc(o.Members, func(m state.Member) bool {
		return !m.ImageOutdated && m.Problem != nil && m.Problem.Reason == reason.ImagePullFailed
	})
}

// UnusableImageProblem returns why a cluster cannot get the operator's member image, or nil if no obstacle is known.
func UnusableImageProblem(o *state.Observation) *state.Problem {
	switch {
	case !o.Image.Kept:
		return nil
	case o.Image.Validation == state.ValidationFailed:
		return &state.Problem{Message: o.Image.ValidationError, Advice: o.Image.Advice}
	case lacksQuota(o):
		return &state.Problem{Message: "the namespace's ResourceQuota has no room for the pod that validates it", Advice: []advice.Advice{advice.RaiseResourceQuota}}
	}
	for _, a := range []action.Action{action.ValidateImage{}, action.UpdateImage{}} {
		if failure := o.RejectedActions[action.Describe(a).Name]; failure.Failed() && failure.Cause != state.CauseTransient {
			_, fix := decision.ClassifyRejection(failure)
			return &state.Problem{Message: "Kubernetes refuses a request: " + failure.Message + ". Quorate tries again every minute", Advice: []advice.Advice{fix}}
		}
	}
	return nil
}
