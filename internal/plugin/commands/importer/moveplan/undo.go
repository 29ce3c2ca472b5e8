package moveplan

// The decisions of the way back.

// undoWithoutRecord lifts a fence whose move has left nothing else. It refuses if the target of that fence may still exist.
func undoWithoutRecord(s State) Step {
	if reason := findOwner(s); reason != "" {
		return end(reason)
	}

	inspection := s.Run.Inspection
	switch {
	case !inspection.IsDone:
		return do(FindFences)
	case !inspection.HasAnswered:
		return end(SourceSilent)
	case inspection.FenceOwner == OwnerIsMoving:
		return end(FenceOfMovingCluster)
	case inspection.FenceOwner == OwnerIsOpen:
		return end(FenceOfOpenCluster)
	case inspection.OtherFence != 0:
		return Step{Action: AskToUndo, Record: Record{Fence: inspection.OtherFence, IsFenced: true}}
	case !s.Run.DryRun && !s.Did(DeleteSecret): // The command may have been killed before it created the target.
		return do(DeleteSecret)
	}
	return end(NothingToUndo)
}

// findOwner returns why the objects in Kubernetes forbid an undo without a record, or "".
func findOwner(s State) Reason {
	switch target, claim := s.Target, s.Source.Claim; {
	case target.Record.Fence != 0: // This move has begun after the command.
		return OtherImport
	case s.hasUnopenedClaim():
		return NotServingCopy
	case target.AwaitsMove && !target.HasStarted:
		return NotCreatedByImport
	case s.hasCopyWithoutRecord():
		return CopyWithoutRecord
	case target.ID != 0, claim.Open:
		return MayHaveWrites
	case claim.Fence != 0:
		return ClaimedByOther
	}
	return ""
}

// rollBack restores the source, and deletes the target. The target keeps serving reads, and the move can still finish, until the
// source has shown its data.
func rollBack(s State) Step {
	if reason := findObstacle(s); reason != "" {
		return end(reason)
	}

	switch {
	case !s.Run.Mode.IsGoingBack():
		return Step{Action: AskToUndo, Record: s.Run.Record}
	case s.Run.DryRun:
		return end(Previewed)
	}

	stages := []func(State) (Step, bool){endAfterEmptySource, restartSource, checkSourceData, removeTarget, releaseSource, deleteLeftovers}
	for _, stage := range stages {
		if step, isDue := stage(s); isDue {
			return step
		}
	}

	hasAnotherFence := s.Run.IsFenceAbandoned && s.Run.Inspection.OtherFence != 0
	if s.Run.Mode == Restarting || hasAnotherFence {
		return do(StartOver)
	}
	return end(RolledBack)
}

// findObstacle returns why the move cannot be rolled back, or "".
func findObstacle(s State) Reason {
	r, claim := s.Run, s.OwnClaim()
	wasResumed := r.HasJoinedUndo && claim.Fence != 0 && !claim.Undoing

	switch {
	case claim.Open:
		return MayHaveWrites
	case r.Record.IsFenced && !r.MayCancelFenced, wasResumed:
		return ContinuedByOther
	case r.Record.IsFenced && !s.HasTarget() && s.hasOtherClaim():
		return ClaimedByOther
	case claim.Fence != 0 && s.Source.IsStopped && s.Source.CannotRestart:
		return CannotRestart
	}
	return ""
}

// endAfterEmptySource ends a way back that has had to stop the source again, once that is down.
func endAfterEmptySource(s State) (_ Step, isDue bool) {
	switch {
	case !s.Did(StopSource):
		return Step{}, false
	case s.Source.IsStopped && !s.Source.IsDown:
		return do(AwaitStop), true
	}
	return end(SourceLostData), true
}

func restartSource(s State) (_ Step, isDue bool) {
	switch claim := s.OwnClaim(); {
	case claim.Fence == 0:
	case !claim.Undoing:
		claim.Undoing = true
		return Step{Action: BeginUndo, Claim: claim}, true
	case s.Source.IsStopped:
		return Step{Action: StartSource, Claim: claim}, true
	}
	return Step{}, false
}

// checkSourceData lets nothing final happen to a move that has fenced the source, until that has answered with its data.
func checkSourceData(s State) (_ Step, isDue bool) {
	inspection, claim := s.Run.Inspection, s.OwnClaim()
	wasStopped := claim.Revision != 0 && !claim.Canceled
	hasLostData := inspection.Revision < s.NeededRevision()

	switch {
	case !s.Run.Record.IsFenced:
	case !inspection.IsDone && s.Source.Control == Managed:
		return do(AwaitSource), true
	case !inspection.IsDone: // Only the user can start an external source.
		return do(Inspect), true
	case !inspection.HasAnswered:
		return end(SourceSilent), true
	case hasLostData && wasStopped && s.Did(StartSource): // It would serve the clients of the old pod names, and accept their writes.
		return Step{Action: StopSource, Claim: claim}, true
	case hasLostData:
		return end(SourceLostData), true
	case wasStopped && s.HasTarget() && !inspection.HasFence:
		return end(SourceMayBeEmpty), true
	}
	return Step{}, false
}

// NeededRevision returns the lowest revision of a source that still has its data.
func (s State) NeededRevision() int64 { return max(s.CopiedRevision(), s.Run.Record.MinRevision) }

// removeTarget lifts the source's fence only once no member of the target can serve outdated reads, or renew leases.
func removeTarget(s State) (_ Step, isDue bool) {
	claim, record, hasFence := s.OwnClaim(), s.Run.Record, s.Run.Inspection.HasFence
	hadNoClients := record.Canceled && record.Revision == 0

	switch {
	case claim.Fence != 0 && !claim.Canceled:
		claim.Canceled = true
		return Step{Action: CancelClaim, Claim: claim}, true
	case claim.Fence != 0 && !s.Did(RestoreServices):
		return do(RestoreServices), true
	case s.HasTarget() && !s.Did(CancelRecord):
		record.Canceled, record.MinRevision = true, s.NeededRevision()
		record.KeepsVolumes = record.KeepsVolumes || s.CopiedRevision() != 0 && !hasFence
		return Step{Action: CancelRecord, Record: record}, true
	case s.HasTarget() && !s.Did(SaveRecord):
		return do(SaveRecord), true
	case s.HasTarget():
		return do(DeleteTarget), true
	case hasFence && s.Target.HasPods && !hadNoClients:
		return do(AwaitTargetPods), true
	case hasFence:
		return do(LiftFence), true
	}
	return Step{}, false
}

// releaseSource lets the Services keep the pods that are not ready until one is, or they would be empty.
func releaseSource(s State) (_ Step, isDue bool) {
	hasClaim := s.OwnClaim().Fence != 0
	hasChangedServices := hasClaim || s.Run.HasTouchedServices && !s.hasOtherClaim()

	switch {
	case hasClaim && s.Source.AwaitsReadiness && !s.Did(ReleaseServices):
		return do(AwaitReadiness), true
	case hasChangedServices && !s.Did(ReleaseServices):
		return do(ReleaseServices), true
	case hasClaim:
		return do(RemoveClaim), true
	}
	return Step{}, false
}

// deleteLeftovers keeps the volumes of a target that the user has deleted: they may hold the only copy.
func deleteLeftovers(s State) (_ Step, isDue bool) {
	switch record := s.Run.Record; {
	case !record.Canceled:
	case !record.KeepsVolumes && !s.Did(DeleteVolumes):
		return do(DeleteVolumes), true
	case !s.Did(DeleteSecret):
		return do(DeleteSecret), true
	}
	return Step{}, false
}
