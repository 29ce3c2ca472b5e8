package plan

import (
	"fmt"
	"slices"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/operator/plan/action"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// updateMemberImage replaces the image that a cluster keeps, once a pod has run with the operator's. A pod that cannot
// pull it stays, so that the kubelet notices when the image appears. The rule needs no quorum, because the kept image may be gone.
func updateMemberImage(p *planner) *Decision {
	switch image := p.Image; {
	case !image.Kept || p.StatefulSetReplicas == state.NoStatefulSet:
		return nil
	case image.ValidatorPod != "" && lacksQuota(&p.Observation):
		return act(action.DeleteObjects{Objects: []string{"Pod/" + image.ValidatorPod}}, reason.UpdatingObjects,
			fmt.Sprintf("Deleting Pod/%s, because a member needs its share of the ResourceQuota.", image.ValidatorPod))
	case p.Template.Changes.Any() || ExplainUnusableImage(&p.Observation) != "": // A rollout takes the image with it. See updateTemplate.
		return nil
	case image.Validation == state.ValidationPassed:
		return act(action.UpdateImage{Image: image.Desired}, reason.UpdatingObjects,
			fmt.Sprintf("The member image %s works. Each member gets it at its next restart.", image.Desired))
	case image.Queued || p.isAwaitingPodCreation():
		return nil
	}
	d := p.startImageValidation()
	if d != nil {
		d.NeedsValidationSlot = !slices.ContainsFunc(p.Members, func(m state.Member) bool { return m.HasLastingProblem() || m.RefusesToStart() })
	}
	return d
}

// startImageValidation returns nil if the validation has already started.
func (p *planner) startImageValidation() *Decision {
	if p.Image.Validation != "" {
		return nil
	}
	return act(action.ValidateImage{Image: p.Image.Desired}, reason.MemberImagePending,
		fmt.Sprintf("Checking whether the member image %s works.", p.Image.Desired))
}

// isImageUndecided reports whether a rollout must wait to learn which image it uses: the operator's if that works, and
// otherwise the kept one.
func (p *planner) isImageUndecided() bool {
	return p.Image.Kept && p.Image.Validation != state.ValidationPassed && ExplainUnusableImage(&p.Observation) == ""
}

// isAwaitingPodCreation reports whether the StatefulSet is about to create a pod, whose quota no other pod may take.
func (p *planner) isAwaitingPodCreation() bool {
	expected := p.Members[:min(len(p.Members), p.StatefulSetReplicas)]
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

// ExplainUnusableImage returns why a cluster cannot get the operator's member image, worded to follow "because". It
// returns "" if no obstacle is known.
func ExplainUnusableImage(o *state.Observation) string {
	switch {
	case !o.Image.Kept:
		return ""
	case o.Image.Validation == state.ValidationFailed:
		return o.Image.ValidationError
	case lacksQuota(o):
		return "the namespace's ResourceQuota has no room for the pod that validates it. Raise the quota"
	}
	for _, a := range []action.Action{action.ValidateImage{}, action.UpdateImage{}} {
		if failure := o.RejectedActions[action.Describe(a).Name]; failure.Failed() && failure.Cause != state.CauseTransient {
			return "Kubernetes refuses a request: " + failure.Message + ". Fix the cause of this refusal. Quorate tries again every minute"
		}
	}
	return ""
}
