package status

import (
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// buildHibernationStatus returns nil for a cluster that was never hibernated.
func buildHibernationStatus(h state.Hibernation) *v1alpha1.HibernationStatus {
	if h.ClusterID == 0 {
		return nil
	}

	s := &v1alpha1.HibernationStatus{
		ID: h.ID, Ended: h.HasEnded, Served: h.HasServed, ClusterID: h.ClusterID.String(), Revision: h.Revision,
		ArchivedRevision: h.Archive.Revision, Message: h.Archive.Message,
	}
	for _, v := range h.UncheckedVolumes {
		s.UncheckedVolumes = append(s.UncheckedVolumes, v1alpha1.MemberVolume{Member: string(v.Member), Volume: v.Volume})
	}

	switch {
	case h.Archive.IsComplete:
		s.Archive = v1alpha1.ArchiveComplete
	case h.Archive != state.ArchiveEnd{}:
		s.Archive = v1alpha1.ArchiveIncomplete
	}
	return s
}
