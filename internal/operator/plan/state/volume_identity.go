package state

import (
	"cmp"
	"slices"
	"strings"

	"github.com/quorate/quorate/internal/member/memberapi"
)

// The parts of a memberapi.VolumeIdentity.Handle. Volumes keep a handle for as long as they exist, so its forms never change.
const (
	// CSIHandlePrefix is followed by the name of a CSI driver, a slash, and the driver's ID of the volume. An in-tree volume has
	// the handle that its CSI successor would give it.
	CSIHandlePrefix = "csi:"
	// UnknownSegment stands between two slashes of a CSI handle for what an in-tree volume does not say, such as its project.
	UnknownSegment = "UNSPECIFIED"
)

// expectedVolume returns the identity of the member's original volume, which is zero without a record.
func (m Member) expectedVolume() memberapi.VolumeIdentity {
	return cmp.Or(m.PVC.Migrated, m.Provenance().Identity)
}

// IsCopy reports whether the member's volume is known to be other storage than its original.
func (m Member) IsCopy() bool { return m.PVC != nil && m.PVC.isOtherStorage(m.expectedVolume()) }

// IsOriginal is not the opposite of IsCopy: both are false while the operator knows less of a volume than its record says.
func (m Member) IsOriginal() bool {
	if m.PVC == nil || m.PVC.Volume.Name == "" || m.IsCopy() {
		return false
	}
	return m.PVC.Volume.Handle != "" || m.expectedVolume().Handle == ""
}

// isOtherStorage reports whether the PVC is known to have other storage than the recorded one.
func (pvc *PVC) isOtherStorage(recorded memberapi.VolumeIdentity) bool {
	current := pvc.Volume
	isRenamed := recorded.Name != current.Name
	switch {
	case recorded.Name == "" || current.Name == "":
		return false
	case recorded.Handle == "" || current.Handle == "":
		return isRenamed
	case strings.HasPrefix(recorded.Handle, CSIHandlePrefix):
		return !slices.EqualFunc(strings.Split(recorded.Handle, "/"), strings.Split(current.Handle, "/"), isSameSegment)
	case recorded.Handle != current.Handle:
		return true
	}

	// A node may get another name, so it decides only between two PersistentVolumes. A provisioner can use a path again.
	return isRenamed && (recorded.Node != current.Node || pvc.IsProvisioned)
}

// isSameSegment ignores the case, as Azure does.
func isSameSegment(a, b string) bool {
	return a == UnknownSegment || b == UnknownSegment || strings.EqualFold(a, b)
}
