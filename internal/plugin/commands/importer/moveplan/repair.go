package moveplan

// repair stops the source of a completed move again, and leads its Services to the target.
func repair(s State) Step {
	oldNames, inspection := s.Target.OldNames, s.Run.Inspection

	switch {
	case !s.hasSameCluster():
		return end(TargetDeleted)
	case s.Run.Record.Fence == 0: // The source was an EtcdCluster, whose Services belong to its operator.
		return end(HasMoved)
	case oldNames.IsOfOtherSource:
		return end(SourceReplaced)
	case !s.Did(AskToRepair) && s.Source.isRunning() && !inspection.IsDone:
		return do(Inspect)
	case !s.Did(AskToRepair):
		return Step{Action: AskToRepair, Consent: findRepairConsent(s)}
	case s.Run.DryRun, s.Run.Prepare:
		return end(Previewed)
	case !s.Did(RenewOldNames):
		return do(RenewOldNames)
	}

	if step, isDue := stopSourceAgain(s); isDue {
		return step
	}
	if !s.Did(RefreshServices) {
		return do(RefreshServices)
	}
	return end(Repaired)
}

func findRepairConsent(s State) Consent {
	mayHaveNewWrites := s.Source.isRunning() && !s.Run.Inspection.IsAt(s.Run.Record.Revision)
	switch {
	case mayHaveNewWrites:
		return Explicit
	case s.Target.OldNames.IsFromClaim:
		return Ordinary
	}
	return Implied
}

func stopSourceAgain(s State) (_ Step, isDue bool) {
	claim, record := s.OwnClaim(), s.Run.Record
	hasStartedSinceQuestion := !s.Source.IsStopped && !s.Run.HasAskedToStopSource && !s.Did(RenewClaim)

	switch {
	case s.Source.Control != Managed:
	case s.hasOtherClaim():
		return end(ClaimedByOther), true
	case hasStartedSinceQuestion, claim.Fence != 0 && !claim.Open:
		return end(ChangedSinceQuestion), true
	case claim.Fence == 0 || !s.Did(RenewClaim): // A tool may have replaced the whole object.
		claim.Fence, claim.Revision, claim.Open = record.Fence, record.Revision, true
		return Step{Action: RenewClaim, Claim: claim}, true
	case !s.Source.IsStopped:
		return Step{Action: StopSource, Claim: claim}, true
	case !s.Source.IsDown && !s.Did(RedirectServices):
		return do(RedirectServices), true
	case !s.Source.IsDown:
		return do(AwaitStop), true
	}
	return Step{}, false
}
