package plan

import (
	"fmt"
	"slices"
	"strings"
)

// growing reports whether a volume was asked to grow and has not done so yet.
func (w *world) growing() bool {
	return slices.ContainsFunc(w.Members, func(m Member) bool { return m.Claim != nil && !m.Claim.Deleting && m.Claim.Growing != "" })
}

// volumeExpansion asks for larger volumes where the StorageClass allows it. It disturbs
// nobody, and a full volume may be what keeps a member down, or a snapshot from
// reaching it before the cluster has formed. A claim that no pod uses yet may not
// be bound, and then it cannot grow.
func volumeExpansion(w *world) *Decision {
	small := keep(w.Members, func(m Member) bool { return (w.formed() || m.Agent != nil) && w.expandable(m) })
	if len(small) == 0 {
		return nil
	}
	names := claimNames(small)
	return act(ExpandVolumes{names, w.StorageSize}, ReasonExpandingVolumes, fmt.Sprintf("Expanding %s to %s.", strings.Join(names, ", "), bytes(w.StorageSize)))
}

// expandable reports whether a claim is to grow, and its StorageClass allows that.
func (w *world) expandable(m Member) bool { return w.smallerThanSpec(m) && m.Claim.Growable }

// smallerThanSpec reports whether a claim asks for less than the spec does. One that is
// about to go, or moves to another class, need not grow.
func (w *world) smallerThanSpec(m Member) bool {
	return m.Claim != nil && !m.Claim.Deleting && m.Claim.Size < w.StorageSize && !w.wrongClass(m)
}

// volumeExpansionProgress says which volumes cannot grow, and which have not grown yet.
func volumeExpansionProgress(w *world) *Decision {
	var stuck, growing []string
	for _, m := range w.Members {
		switch {
		case m.Claim == nil:
		case w.smallerThanSpec(m):
			stuck = append(stuck, fmt.Sprintf("%s (StorageClass %q)", m.Claim.Name, m.Claim.Class))
		case m.Claim.Growing != "":
			growing = append(growing, fmt.Sprintf("%s: %s", m.Claim.Name, m.Claim.Growing))
		}
	}
	if len(stuck) > 0 {
		if d := w.refusal(ExpandVolumes{}, fmt.Sprintf("The volumes cannot be expanded to %s", bytes(w.StorageSize))); d != nil {
			return d
		}
		return blocked(ReasonVolumeNotExpandable, fmt.Sprintf("spec.storage.size is %s, but these PVCs cannot be expanded: %s. "+
			"To keep them, set spec.storage.size back to %s. To expand them, set allowVolumeExpansion: true on the StorageClass, if its driver supports that. "+
			"Or name another class in spec.storage.storageClassName: the members then move there one by one.",
			bytes(w.StorageSize), strings.Join(stuck, ", "), bytes(w.smallestClaimSize())))
	}
	if len(growing) > 0 {
		return wait(ReasonExpandingVolumes, "Waiting for volumes to expand: "+joinCauses(growing)+".")
	}
	return nil
}

// smallestClaimSize returns the smallest request of a member's PVC in bytes; zero if there is no PVC.
func (w *world) smallestClaimSize() (size int64) {
	for _, m := range w.Members {
		if m.Claim != nil && !m.Claim.Deleting && (size == 0 || m.Claim.Size < size) {
			size = m.Claim.Size
		}
	}
	return size
}

// largerVolumesNote says that all PVCs are larger than spec.storage.size; empty if they are not.
func (w *world) largerVolumesNote() string {
	size := w.smallestClaimSize()
	if w.StorageSize == 0 || size <= w.StorageSize {
		return ""
	}
	return fmt.Sprintf(" spec.storage.size is %s, but every PVC has at least %s, and volumes never shrink. "+
		"Set it to %[2]s: restores and drills use it for their volumes.", bytes(w.StorageSize), bytes(size))
}
