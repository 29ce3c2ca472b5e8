package status

import (
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

func (v View) cluster() *state.Cluster {
	return &state.Cluster{Desired: v.Desired, Observation: v.Observation}
}

// buildMoveStatus returns status.move, or nil.
func buildMoveStatus(c *state.Cluster) *v1alpha1.MoveStatus {
	phase := c.MovePhase()
	if phase == "" {
		return nil
	}
	s := &v1alpha1.MoveStatus{Fence: c.OwnFence().String(), Phase: v1alpha1.MovePhase(phase)}
	size := c.SlowestUpload().TotalBytes
	switch phase {
	case state.MoveCopying:
		s.SizeBytes = size
	case state.MoveRehearsed:
		s.SizeBytes, s.CopyMillis = size, state.CommonSnapshot(c.FirstMembers(c.TargetSize())).ReceiveMillis
	case state.MoveFenced, state.MoveOpen:
		s.Revision = c.MoveRevision()
	case state.MovePreparing, state.MoveStarting:
	}
	return s
}
