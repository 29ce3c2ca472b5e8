package moveplan

// The decisions for the goal Finish, in the order of the phases.

// findInapplicableOption returns why a command cannot take over what earlier ones have left, or "".
func findInapplicableOption(s State) Reason {
	r, record := s.Run, s.Run.Record
	switch {
	case r.Mode != Starting:
		return ""
	case record.Fence == 0 && s.hasUnopenedClaim():
		return NotServingCopy
	case s.hasCopyWithoutRecord():
		return CopyWithoutRecord
	case record.Fence != 0 && r.DryRun, record.IsFenced && r.Prepare:
		return AlreadyBegun
	case r.IsSourceStopped && (record.Revision == 0 || record.Canceled):
		return NothingWaitsForStop
	}
	return ""
}

// fail decides between canceling the move and leaving it to the user. A failure before the switch cancels it. After that, only a
// change of the source does.
func fail(s State, cause Reason) Step {
	record := s.Run.Record
	// The user has prepared this target on purpose, or has supplied a CA that canceling would delete.
	isWorthKeeping := cause == Declined && !s.Did(CreateTarget) || s.Run.FailedAction == Connect || !record.IsFenced && s.Target.HasUnusableCA

	switch {
	case record.Fence == 0, isWorthKeeping, cause == NotGivenUp: // The target may have the only copy.
		return end(cause)
	case record.Revision == 0, cause.isSourceChange():
		return Step{Action: Cancel, Reason: cause}
	}
	return end(cause)
}

// isClaimedByOther reports whether another move has the source. A source that runs again after a completed move may be moved
// once more, if it has no fence.
func isClaimedByOther(s State) bool {
	return s.hasOtherClaim() && (!s.Source.Claim.Open || s.Source.IsStopped)
}

func createTarget(s State) Step {
	inspection := s.Run.Inspection
	switch {
	case s.Did(PrintTarget):
		return end(Previewed)
	case isClaimedByOther(s):
		return end(ClaimedByOther)
	case !s.Did(Connect):
		return do(Connect)
	case !s.Did(PlanTarget):
		return do(PlanTarget)
	case !inspection.IsDone:
		return do(Recheck)
	case inspection.findAlarm() != "":
		return end(inspection.findAlarm())
	case s.Run.DryRun:
		return do(PrintTarget)
	}
	return do(CreateTarget)
}

func rehearse(s State) Step {
	switch {
	case s.Run.Mode == Starting && s.Target.HasUselessRehearsal:
		return do(Restart)
	case s.Did(PrintPrepared):
		return end(Previewed)
	case isClaimedByOther(s):
		return fail(s, ClaimedByOther)
	case !s.Did(Connect):
		return do(Connect)
	case !s.Did(ShareCredentials):
		return do(ShareCredentials)
	case !s.Target.HasOperator:
		return do(AwaitOperator)
	case !s.Target.IsRehearsed || s.Target.HasUnusableCA: // The user may supply the CA after the rehearsal.
		return do(AwaitRehearsal)
	}
	return confirmAndFence(s)
}

// confirmAndFence inspects the source both before and after the question, because the rehearsal and the user may have taken long.
func confirmAndFence(s State) Step {
	inspection, claim := s.Run.Inspection, s.OwnClaim()
	isManaged := s.Source.Control == Managed

	switch {
	case !s.Did(CheckSource):
		return do(CheckSource)
	case !inspection.IsDone:
		return do(Inspect)
	case inspection.findAlarm() != "":
		return fail(s, inspection.findAlarm())
	case s.Run.Prepare:
		return do(PrintPrepared)
	case !s.Did(AskToMove):
		return do(AskToMove)
	case inspection.HasFence, claim.Revision != 0: // The target was read before another command fenced the source.
		return end(ContinuedByOther)
	case isManaged && (claim.Fence == 0 || !s.Did(TakeClaim)):
		return Step{Action: TakeClaim, Claim: Claim{Fence: s.Run.Record.Fence}}
	case isManaged && !s.Did(KeepUnreadyPods):
		return do(KeepUnreadyPods)
	}

	record := s.Run.Record
	record.IsFenced, record.Auth, record.MinRevision = true, inspection.Auth, inspection.Revision
	return Step{Action: RecordFence, Record: record}
}

// copySource raises only a fence that this run has recorded. A second fence with that ID could hide writes that were accepted in between.
func copySource(s State) Step {
	if s.Did(RecordFence) && !s.Did(RaiseFence) {
		return do(RaiseFence)
	}
	return Step{Action: AwaitCopy, WatchesSource: true}
}

// verifyCopy records that the copy has all data of the source. A repeated command may find a source to which there is no way back.
// Then the user decides whether to give it up.
func verifyCopy(s State) Step {
	inspection, verified := s.Run.Inspection, s.Run.Record
	verified.Revision = s.CopiedRevision()

	hasWatchedSource := s.Did(AskToMove)
	wasStopped := s.OwnClaim().Revision != 0 // It may have started empty, and then reached any revision.
	mayHaveLostData := !inspection.IsAt(verified.Revision) && (inspection.Revision < verified.Revision || wasStopped)

	switch {
	case s.Did(AskToGiveUp):
	case !inspection.IsDone && hasWatchedSource:
		return do(Recheck)
	case !inspection.IsDone:
		return do(Inspect)
	case mayHaveLostData && !hasWatchedSource:
		return Step{Action: AskToGiveUp, Consent: Explicit}
	case !inspection.HasAnswered:
		return fail(s, SourceSilent)
	case inspection.FindChange(s.Run.Record) != "":
		return fail(s, inspection.FindChange(s.Run.Record))
	case inspection.Revision != verified.Revision:
		return fail(s, RevisionChanged)
	}
	return Step{Action: RecordCopy, Record: verified}
}

func switchOver(s State) Step {
	switch s.Source.Control {
	case Managed:
		return stopManagedSource(s)
	case External:
		return awaitExternalStop(s)
	}
	return open(s) // The user has deleted the source, and confirmed that its pods are gone.
}

func stopManagedSource(s State) Step {
	claim, record := s.OwnClaim(), s.Run.Record
	watch := !s.Did(AskToGiveUp)

	switch {
	case !s.Source.IsStopped && !s.Did(RecordCopy):
		return verifyCopy(s)
	case claim.Fence == 0:
		return end(ClaimRemoved)
	case !s.Did(RedirectServices):
		return Step{Action: RedirectServices, WatchesSource: watch}
	case !s.Source.IsStopped || claim.Revision == 0:
		claim.Revision, claim.Auth = record.Revision, record.Auth
		return Step{Action: StopSource, Claim: claim, WatchesSource: watch}
	case !s.Source.IsDown:
		return Step{Action: AwaitStop, WatchesSource: watch}
	case !claim.Open:
		claim.Open = true
		return Step{Action: CommitClaim, Claim: claim}
	}
	return open(s)
}

// awaitExternalStop needs the user's word. A source that does not answer may still renew the leases of other clients.
func awaitExternalStop(s State) Step {
	inspection, watch := s.Run.Inspection, !s.Did(AskToGiveUp)
	change := inspection.FindChange(s.Run.Record)

	switch {
	case s.Did(CheckStopped):
		return open(s)
	case s.Run.IsSourceStopped, s.Did(AskToStop):
		return do(CheckStopped)
	case !inspection.IsDone && !s.Did(RecordCopy):
		return do(Recheck)
	case change != "":
		return fail(s, change)
	}
	return Step{Action: AskToStop, WatchesSource: watch}
}

func open(s State) Step { return Step{Action: Open, Record: s.Run.Record} }

// complete removes the traces of the move, once the target accepts writes.
func complete(s State) Step {
	claim := s.OwnClaim()
	switch {
	case !s.Target.IsOpen:
		return do(AwaitOpen)
	case claim.Fence != 0 && !s.Did(CompleteClaim):
		claim.Open = true
		return Step{Action: CompleteClaim, Claim: claim}
	case !s.Did(RefreshServices):
		return do(RefreshServices)
	}
	return do(RemoveRecord)
}

func reportMoved(s State) Step {
	if s.Target.AwaitsMove {
		return end(RecordRemoved)
	}
	return end(HasMoved)
}

// resumeOrYield takes back an undo that has failed or was killed, before it did anything final. An undo that begins later wins.
func resumeOrYield(s State) Step {
	if s.Run.Mode != Starting {
		return Step{Action: Cancel, Reason: CanceledByOther}
	}

	claim := s.OwnClaim()
	claim.Undoing, claim.Canceled = false, false
	return Step{Action: Resume, Claim: claim}
}

// restartOrYield cleans up after a move that cannot finish. Only a command that finds it so begins a new one.
func restartOrYield(cause Reason) func(State) Step {
	return func(s State) Step {
		if s.Run.Mode == Starting {
			return do(Restart)
		}
		return Step{Action: Cancel, Reason: cause}
	}
}
