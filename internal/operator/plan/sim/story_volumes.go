package sim

import (
	"errors"

	"github.com/quorate/quorate/internal/operator/plan/action"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// restoredVolumeKeywords gives the agents a provenance and a gate, and returns the keywords of a "volumes" line. The value of
// each is a list of members. The default is all of them.
func (s *Story) restoredVolumeKeywords() keywords {
	model := &s.model
	model.cold.isModeled = true
	model.normalize()

	withMembers := func(change func(mask uint8) bool) func(string) error {
		return func(names string) error {
			mask := maskOf(splitCommas(names))
			if names == "" {
				mask = 1<<model.spec.replicas - 1
			}
			if !change(mask) {
				return errors.New("this has no effect")
			}
			model.normalize()
			return nil
		}
	}
	// restartWith changes the volumes of members whose pods restart.
	restartWith := func(change func(*State, int) bool) func(string) error {
		return withMembers(func(mask uint8) bool {
			return model.forEachVolume(mask, func(model *State, i int) bool {
				model.nodes[i].pod = podTerminating
				return change(model, i)
			})
		})
	}

	return keywords{
		"written":   withMembers(model.writeRevision),                    // these members acknowledge ten revisions
		"snapshot":  withMembers(model.takeSnapshot),                     // the volumes are copied as they are now
		"copied":    restartWith((*State).restoreVolume),                 // the snapshots come back as other PersistentVolumes
		"migrated":  restartWith((*State).copyVolume),                    // the present data moves to other PersistentVolumes
		"declared":  &s.desired.MigratedAfter,                            // the ID of a hibernation
		"admitted":  &s.desired.AdmittedStart,                            // the ID of a start, which is a member's name
		"lastWrite": &s.store.writtenUnix,                                // the time of the last write before the members' start
		"reverted":  restartWith((*State).revertVolume),                  // the snapshots come back in place
		"returned":  restartWith((*State).returnOriginal),                // the volumes from before "copied" come back
		"restarted": restartWith(func(*State, int) bool { return true }), // the pods are deleted
		"rebound": restartWith(func(model *State, i int) bool { // the PersistentVolumes get new PVCs
			n := &model.nodes[i]
			n.pvcUID, n.markedCluster, n.markedMember = n.pvcUID+1, 0, 0
			return true
		}),
		"unchecked": withMembers(func(mask uint8) bool { return model.forEachVolume(mask, (*State).timeOutStart) }), // etcd starts without the operator
		"timeout":   withMembers(func(mask uint8) bool { return model.forEachVolume(mask, (*State).timeOutGate) }),  // the gates open by themselves
	}
}

// applyToIntent remembers the last action, as the status does.
func (s *Story) applyToIntent(a action.Action) {
	if action.Describe(a).ContinuesIntent {
		return
	}
	s.overlay.Record.LastStep = map[string]state.Step{"RestartMember": state.StepRestart, "LiftSupersession": state.StepRollback}[action.Describe(a).Name]
}
