package sim

import (
	"slices"

	"github.com/quorate/quorate/internal/operator/plan/action"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// imageKeywords returns the keywords of an "image" line. A validation runs until a line ends it.
func (s *Story) imageKeywords() keywords {
	image := &s.overlay.Image
	return keywords{
		"new":    func(name string) { *image = state.MemberImage{Current: "member:old", Desired: name, Kept: true} }, // the operator's image changes
		"queued": &image.Queued,
		"works":  func() { image.Validation = state.ValidationPassed },
		"fails":  func(cause string) { image.Validation, image.ValidationError = state.ValidationFailed, cause },
	}
}

func (s *Story) applyToImage(a action.Action) {
	switch image := &s.overlay.Image; a := a.(type) {
	case action.ValidateImage:
		image.Validation, image.ValidatorPod = state.ValidationRunning, "demo-validate-image"
	case action.DeleteObjects:
		if slices.Contains(a.Objects, "Pod/"+image.ValidatorPod) {
			image.Validation, image.ValidatorPod = "", ""
		}
	case action.UpdateImage, action.UpdateTemplate:
		if image.Validation != state.ValidationPassed {
			return
		}
		*image = state.MemberImage{}
		for i := range s.members {
			s.members[i].pod.outdated = s.model.nodes[i].pod != podAbsent
		}
	}
}

func (s *Story) overlayImage(o *state.Observation) {
	if o.Image = s.overlay.Image; o.Image.Validation == state.ValidationPassed && o.Template.Changes.Any() {
		o.Template.Validation = state.ValidationPassed
	}
}
