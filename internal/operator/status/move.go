package status

import (
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

func (v View) cluster() *state.Cluster {
	return &state.Cluster{Desired: v.Desired, Observation: v.Observation}
}

// buildMoveStatus returns status.move and status.record.move. They are nil and zero without a move.
func buildMoveStatus(c *state.Cluster) (*v1alpha1.MoveStatus, v1alpha1.MoveRecord) {
	phase := c.MovePhase()
	if phase == "" {
		return nil, v1alpha1.MoveRecord{}
	}
	s, record := &v1alpha1.MoveStatus{Phase: v1alpha1.MovePhase(phase)}, v1alpha1.MoveRecord{Fence: c.OwnFence().String()}
	size := c.SlowestUpload().TotalBytes
	switch phase {
	case state.MoveCopying:
		s.SizeBytes = size
	case state.MoveRehearsed:
		s.SizeBytes, record.CopyMillis = size, state.CommonSnapshot(c.FirstMembers(c.TargetSize())).ReceiveMillis
	case state.MoveFenced, state.MoveOpen:
		s.Revision = c.MoveRevision()
	case state.MovePreparing, state.MoveStarting:
	}
	return s, record
}
