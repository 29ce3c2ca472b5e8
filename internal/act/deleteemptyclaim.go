package act

import (
	"context"
	"fmt"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/memberapi"
	"github.com/quorate/quorate/internal/plan"
)

// deleteEmptyClaim deletes a claim and its pod without a member list. Claim and agent must both say again
// that no member was ever there. A claim is annotated before its volume joins, so a late deletion fails.
func (a *Actor) deleteEmptyClaim(ctx context.Context, s *Situation, action plan.DeleteEmptyClaim) error {
	claim, err := a.liveClaim(ctx, s, action.Name)
	if err != nil || claim == nil {
		return err
	}
	for _, mark := range []string{v1alpha1.AnnotationFormed, v1alpha1.AnnotationMember, v1alpha1.AnnotationJoining, v1alpha1.AnnotationForeign} {
		if claim.Annotations[mark] != "" {
			return fmt.Errorf("claim %s has the annotation %s", claim.Name, mark)
		}
	}
	pod, err := a.livePod(ctx, s, action.Name)
	if err != nil {
		return err
	}
	report, err := a.reportAgain(ctx, s, action.Name)
	if err != nil {
		return err
	}
	v := report.Volume
	if report.Member != action.Name || report.State != memberapi.StateWaiting || v.ID != action.VolumeID || v.Contents != memberapi.ContentsEmpty || v.Authorization != nil {
		return fmt.Errorf("%s does not wait on the empty volume that was seen", action.Name)
	}
	return a.vacate(ctx, claim, pod)
}
