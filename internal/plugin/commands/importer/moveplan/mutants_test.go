package moveplan_test

import "github.com/quorate/quorate/internal/plugin/commands/importer/moveplan"

// mutants are versions of Next that each skip one check. The scenario must find the violation.
var mutants = []struct {
	name, scenario, violation string
	next                      decider
}{
	{
		"opens without comparing the revisions", "statefulset/faults after a killed move", "no command ends the pause of writes",
		misinformed(func(s *moveplan.State) {
			if inspection := &s.Run.Inspection; inspection.HasAnswered && s.Phase() == moveplan.Copied && !s.Run.Mode.IsGoingBack() {
				inspection.HasFence, inspection.Revision = true, s.CopiedRevision()
			}
		}),
	},
	{
		"undoes a move that has opened", "statefulset/faults after a killed move", "the source accepts writes, and lacks an acknowledged one",
		misinformed(func(s *moveplan.State) {
			if s.Run.Undo {
				s.Source.Claim.Open, s.Target.IsOpening = false, false
			}
		}),
	},
	{
		"deletes the target without the source's data", "loses-data/faults after a killed move", "the last copy is deleted",
		misinformed(func(s *moveplan.State) {
			if inspection := &s.Run.Inspection; inspection.HasAnswered && s.Run.Undo && (s.HasTarget() || s.Run.Record.Canceled) {
				inspection.HasFence, inspection.Revision = s.HasTarget(), s.NeededRevision()
			}
		}),
	},
	{
		"lifts the fence of an open cluster", "external/another target during the switch", "two sides accept writes",
		misinformed(func(s *moveplan.State) {
			if inspection := &s.Run.Inspection; inspection.FenceOwner == moveplan.OwnerIsOpen {
				inspection.FenceOwner = 0
			}
		}),
	},
}

// misinformed returns a Next that decides on a changed state.
func misinformed(change func(*moveplan.State)) decider {
	return func(s moveplan.State, goal moveplan.Goal) moveplan.Step {
		change(&s)
		return moveplan.Next(s, goal)
	}
}
