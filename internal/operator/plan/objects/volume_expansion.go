package objects

import (
	"fmt"
	"slices"
	"strings"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/lib/message"
	"github.com/quorate/quorate/internal/operator/plan/action"
	"github.com/quorate/quorate/internal/operator/plan/decision"
	"github.com/quorate/quorate/internal/operator/plan/list"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// isAnyVolumeExpanding reports whether a requested volume expansion has not completed yet.
func isAnyVolumeExpanding(c *state.Cluster) bool {
	return slices.ContainsFunc(c.Members, func(m state.Member) bool { return m.PVC != nil && !m.PVC.Deleting && m.PVC.PendingExpansion != "" })
}

// ExpandVolumes expands the PVCs whose StorageClass allows it. The rule comes early because it disturbs no member, and
// a full volume may keep a member down or keep it from receiving the snapshot for a bootstrap. Before the cluster has
// formed, it skips PVCs that no pod uses yet, because an unbound PVC cannot be expanded.
func ExpandVolumes(c *state.Cluster) *decision.Decision {
	undersized := list.Filter(c.Members, func(m state.Member) bool { return (c.IsFormed() || m.Agent != nil) && shouldExpandPVC(c, m) })
	if len(undersized) == 0 {
		return nil
	}
	names := state.PVCNames(undersized)
	return decision.Act(action.ExpandVolumes{PVCs: names, SizeBytes: c.StorageSize}, reason.ExpandingVolumes,
		fmt.Sprintf("Expanding %s to %s.", strings.Join(names, ", "), state.FormatQuantity(c.StorageSize)))
}

// shouldExpandPVC reports whether a PVC is too small, and its StorageClass allows expansion.
func shouldExpandPVC(c *state.Cluster, m state.Member) bool {
	return isPVCTooSmall(c, m) && m.PVC.Expandable
}

// isPVCTooSmall reports whether a PVC requests less than spec.storage.size. It ignores a PVC that is being deleted, or
// that will be replaced by one of another StorageClass.
func isPVCTooSmall(c *state.Cluster, m state.Member) bool {
	return m.PVC != nil && !m.PVC.Deleting && m.PVC.SizeBytes < c.StorageSize && !c.HasWrongStorageClass(m)
}

// ReportPendingExpansion reports PVCs that cannot be expanded, or are still expanding.
func ReportPendingExpansion(c *state.Cluster) *decision.Decision {
	var stuck []state.Member
	var expanding []state.Explanation
	for _, m := range c.Members {
		switch {
		case m.PVC == nil:
		case isPVCTooSmall(c, m):
			stuck = append(stuck, m)
		case m.PVC.PendingExpansion != "":
			expanding = append(expanding, state.Explanation{Subject: m.PVC.Name, Cause: m.PVC.PendingExpansion})
		}
	}
	if len(stuck) > 0 {
		summary := fmt.Sprintf("The volumes cannot be expanded to %s", state.FormatQuantity(c.StorageSize))
		if d := decision.ReportRejection(c, action.ExpandVolumes{}, summary); d != nil {
			return d
		}
		size, class := state.FormatQuantity(c.StorageSize), stuck[0].PVC.StorageClass
		return decision.Blocked(reason.VolumeNotExpandable,
			fmt.Sprintf("spec.storage.size is %s, but StorageClass %q does not allow expanding %s", size, class, list.Join(state.PVCNames(stuck))),
			advice.KeepVolumeSize.With("size", state.FormatQuantity(c.SmallestPVCSize())), advice.AllowExpansion.With("class", class).If(class != ""),
			advice.MoveToLargerVolumes.With("size", size, "quota", "", "memory", ""))
	}
	if len(expanding) > 0 {
		return decision.Wait(reason.ExpandingVolumes, "Waiting for volumes to expand: "+state.JoinCauses(expanding)+".")
	}
	return nil
}

// LargerVolumesNote points out that all PVCs are larger than spec.storage.size. It is empty if they are not.
func LargerVolumesNote(c *state.Cluster) (m message.Message) {
	size := c.SmallestPVCSize()
	if c.StorageSize == 0 || size <= c.StorageSize {
		return m
	}
	return m.Note(fmt.Sprintf("spec.storage.size is %s, which restores and drills use for their volumes. But every PVC has at least %s, and volumes never shrink",
		state.FormatQuantity(c.StorageSize), state.FormatQuantity(size))).Advise(advice.KeepVolumeSize.With("size", state.FormatQuantity(size)))
}
