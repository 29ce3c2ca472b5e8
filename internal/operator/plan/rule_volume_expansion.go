package plan

import (
	"fmt"
	"slices"
	"strings"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/operator/plan/action"
	"github.com/quorate/quorate/internal/operator/plan/list"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// growing reports whether a volume was asked to grow and has not done so yet.
func (w *planner) growing() bool {
	return slices.ContainsFunc(w.Members, func(m state.Member) bool { return m.Claim != nil && !m.Claim.Deleting && m.Claim.Growing != "" })
}

// expandVolumes asks for larger volumes where the StorageClass allows it. It disturbs
// nobody, and a full volume may be what keeps a member down, or a snapshot from
// reaching it before the cluster has formed. A claim that no pod uses yet may not
// be bound, and then it cannot grow.
func expandVolumes(w *planner) *Decision {
	small := list.Filter(w.Members, func(m state.Member) bool { return (w.IsFormed() || m.Agent != nil) && w.expandable(m) })
	if len(small) == 0 {
		return nil
	}
	names := state.PVCNames(small)
	return act(action.ExpandVolumes{Claims: names, Size: w.StorageSize}, reason.ExpandingVolumes, fmt.Sprintf("Expanding %s to %s.", strings.Join(names, ", "), state.FormatQuantity(w.StorageSize)))
}

// expandable reports whether a claim is to grow, and its StorageClass allows that.
func (w *planner) expandable(m state.Member) bool { return w.smallerThanSpec(m) && m.Claim.Growable }

// smallerThanSpec reports whether a claim asks for less than the spec does. One that is
// about to go, or moves to another class, need not grow.
func (w *planner) smallerThanSpec(m state.Member) bool {
	return m.Claim != nil && !m.Claim.Deleting && m.Claim.Size < w.StorageSize && !w.wrongClass(m)
}

// reportPendingExpansion says which volumes cannot grow, and which have not grown yet.
func reportPendingExpansion(w *planner) *Decision {
	var stuck []string
	var growing []state.Explanation
	for _, m := range w.Members {
		switch {
		case m.Claim == nil:
		case w.smallerThanSpec(m):
			stuck = append(stuck, fmt.Sprintf("%s (StorageClass %q)", m.Claim.Name, m.Claim.Class))
		case m.Claim.Growing != "":
			growing = append(growing, state.Explanation{Subject: m.Claim.Name, Cause: m.Claim.Growing})
		}
	}
	if len(stuck) > 0 {
		if d := w.refusal(action.ExpandVolumes{}, fmt.Sprintf("The volumes cannot be expanded to %s", state.FormatQuantity(w.StorageSize))); d != nil {
			return d
		}
		return blocked(reason.VolumeNotExpandable, fmt.Sprintf("spec.storage.size is %s, but these PVCs cannot be expanded: %s. "+
			"To keep them, set spec.storage.size back to %s. To expand them, set allowVolumeExpansion: true on the StorageClass, if its driver supports that. "+
			"Or name another class in spec.storage.storageClassName: the members then move there one by one.",
			state.FormatQuantity(w.StorageSize), strings.Join(stuck, ", "), state.FormatQuantity(w.smallestClaimSize())))
	}
	if len(growing) > 0 {
		return wait(reason.ExpandingVolumes, "Waiting for volumes to expand: "+state.JoinCauses(growing)+".")
	}
	return nil
}

// smallestClaimSize returns the smallest request of a member's PVC in bytes; zero if there is no PVC.
func (w *planner) smallestClaimSize() (size int64) {
	for _, m := range w.Members {
		if m.Claim != nil && !m.Claim.Deleting && (size == 0 || m.Claim.Size < size) {
			size = m.Claim.Size
		}
	}
	return size
}

// largerVolumesNote says that all PVCs are larger than spec.storage.size; empty if they are not.
func (w *planner) largerVolumesNote() string {
	size := w.smallestClaimSize()
	if w.StorageSize == 0 || size <= w.StorageSize {
		return ""
	}
	return fmt.Sprintf(" spec.storage.size is %s, but every PVC has at least %s, and volumes never shrink. "+
		"Set it to %[2]s: restores and drills use it for their volumes.", state.FormatQuantity(w.StorageSize), state.FormatQuantity(size))
}
