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

// isAnyVolumeExpanding reports whether a requested volume expansion has not completed yet.
func (p *planner) isAnyVolumeExpanding() bool {
	return slices.ContainsFunc(p.Members, func(m state.Member) bool { return m.PVC != nil && !m.PVC.Deleting && m.PVC.PendingExpansion != "" })
}

// expandVolumes expands the PVCs whose StorageClass allows it. The rule comes early because it disturbs no member, and
// a full volume may keep a member down or keep it from receiving the snapshot for a bootstrap. Before the cluster has
// formed, it skips PVCs that no pod uses yet, because an unbound PVC cannot be expanded.
func expandVolumes(p *planner) *Decision {
	undersized := list.Filter(p.Members, func(m state.Member) bool { return (p.IsFormed() || m.Agent != nil) && p.shouldExpandPVC(m) })
	if len(undersized) == 0 {
		return nil
	}
	names := state.PVCNames(undersized)
	return act(action.ExpandVolumes{PVCs: names, SizeBytes: p.StorageSize}, reason.ExpandingVolumes,
		fmt.Sprintf("Expanding %s to %s.", strings.Join(names, ", "), state.FormatQuantity(p.StorageSize)))
}

// shouldExpandPVC reports whether a PVC is too small, and its StorageClass allows expansion.
func (p *planner) shouldExpandPVC(m state.Member) bool { return p.isPVCTooSmall(m) && m.PVC.Expandable }

// isPVCTooSmall reports whether a PVC requests less than spec.storage.size. It ignores a PVC that is being deleted, or
// that will be replaced by one of another StorageClass.
func (p *planner) isPVCTooSmall(m state.Member) bool {
	return m.PVC != nil && !m.PVC.Deleting && m.PVC.SizeBytes < p.StorageSize && !p.hasWrongStorageClass(m)
}

// reportPendingExpansion reports PVCs that cannot be expanded, or are still expanding.
func reportPendingExpansion(p *planner) *Decision {
	var stuck []string
	var expanding []state.Explanation
	for _, m := range p.Members {
		switch {
		case m.PVC == nil:
		case p.isPVCTooSmall(m):
			stuck = append(stuck, fmt.Sprintf("%s (StorageClass %q)", m.PVC.Name, m.PVC.StorageClass))
		case m.PVC.PendingExpansion != "":
			expanding = append(expanding, state.Explanation{Subject: m.PVC.Name, Cause: m.PVC.PendingExpansion})
		}
	}
	if len(stuck) > 0 {
		if d := p.reportRejection(action.ExpandVolumes{}, fmt.Sprintf("The volumes cannot be expanded to %s", state.FormatQuantity(p.StorageSize))); d != nil {
			return d
		}
		return blocked(reason.VolumeNotExpandable, fmt.Sprintf("spec.storage.size is %s, but these PVCs cannot be expanded: %s. "+
			"To keep them, set spec.storage.size back to %s. To expand them, set allowVolumeExpansion: true on the StorageClass, if its driver supports that. "+
			"Or name another class in spec.storage.storageClassName: the members then move there one by one.",
			state.FormatQuantity(p.StorageSize), strings.Join(stuck, ", "), state.FormatQuantity(p.smallestPVCSize())))
	}
	if len(expanding) > 0 {
		return wait(reason.ExpandingVolumes, "Waiting for volumes to expand: "+state.JoinCauses(expanding)+".")
	}
	return nil
}

// smallestPVCSize returns the smallest storage request of a member's PVC in bytes, or zero if there is no PVC.
func (p *planner) smallestPVCSize() (size int64) {
	for _, m := range p.Members {
		if m.PVC != nil && !m.PVC.Deleting && (size == 0 || m.PVC.SizeBytes < size) {
			size = m.PVC.SizeBytes
		}
	}
	return size
}

// largerVolumesNote points out that all PVCs are larger than spec.storage.size. It returns "" if they are not.
func (p *planner) largerVolumesNote() string {
	size := p.smallestPVCSize()
	if p.StorageSize == 0 || size <= p.StorageSize {
		return ""
	}
	return fmt.Sprintf(" spec.storage.size is %s, but every PVC has at least %s, and volumes never shrink. "+
		"Set it to %[2]s: restores and drills use it for their volumes.", state.FormatQuantity(p.StorageSize), state.FormatQuantity(size))
}
