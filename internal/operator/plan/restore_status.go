package plan

import (
	"fmt"
	"strings"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/operator/plan/action"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// RestoreStatus is how far an EtcdRestore is, for its condition.
type RestoreStatus struct {
	Complete bool
	// Blocked: it goes no further until somebody does what the message says.
	Blocked bool
	Reason  reason.Reason
	Message string
}

// RestoreComplete is the status of an EtcdRestore that is complete; unchecked: of a backup of unknown origin.
func RestoreComplete(unchecked bool) RestoreStatus {
	s := RestoreStatus{Complete: true, Reason: reason.Complete, Message: "The cluster serves the restored data."}
	if unchecked {
		s.Message += " The origin of the backup was not checked: whoever can write to the store may have made it."
	}
	return s
}

// RestoreRepeated is the status of an EtcdRestore of a name under which one was carried
// out before; same: it asks for the same, as a manifest does that is applied again.
func RestoreRepeated(same bool) RestoreStatus {
	if same {
		return RestoreStatus{Complete: true, Reason: reason.AlreadyRestored, Message: "This EtcdRestore was carried out before. Applied again, it changes nothing. To restore again, give it another name."}
	}
	return RestoreStatus{Blocked: true, Reason: reason.AlreadyRestored, Message: "An EtcdRestore of this name was carried out before, from another backup. This one changes nothing. Give it another name."}
}

// RestoreStatusOf says how far the EtcdRestore in the observation's Request is, given
// what was decided for its cluster.
func RestoreStatusOf(desired state.Desired, observation state.Observation, decision Decision) RestoreStatus {
	w := newPlanner(desired, observation)
	r, rec := w.RestoreRequest, w.Record.Restore
	switch {
	case w.restoreDone(r):
		return RestoreComplete(r.BackupSource.Unchecked)
	case rec.InProgress() && rec.UID == r.UID:
		return RestoreStatus{Blocked: decision.Outcome == OutcomeBlocked, Reason: decision.Reason, Message: decision.Message}
	case w.Paused || acquireOwnership(w) != nil || resolveNameConflicts(w) != nil:
		return RestoreStatus{Blocked: w.Paused || decision.Outcome == OutcomeBlocked, Reason: decision.Reason, Message: decision.Message}
	case r.Survivor:
		return w.survivorStatus(decision)
	}
	if t := w.restoreBlocker(r); t != nil {
		return RestoreStatus{Blocked: !t.Transient, Reason: t.Reason, Message: t.Message}
	}
	return w.verificationStatus(r)
}

const correctRestore = "To name another backup or store, delete the EtcdRestore and apply a corrected one."

// verificationStatus is how far the proof of the backup is. The cluster serves meanwhile.
func (w *planner) verificationStatus(r *state.RestoreRequest) RestoreStatus {
	refused := w.refusal(action.VerifyBackup{}, fmt.Sprintf("The Job that verifies the backup %s cannot be created", r.BackupSource.Location))
	switch p := r.Verification; {
	case refused != nil:
		return RestoreStatus{Blocked: true, Reason: refused.Reason, Message: refused.Message}
	case p.State == state.JobFailed:
		return RestoreStatus{Blocked: true, Reason: reason.RestoreFailed, Message: fmt.Sprintf("The backup %s cannot be restored: %s. The cluster was not changed. Fix the cause, then delete Job %q to try again. %s", r.BackupSource.Location, strings.TrimSuffix(p.Failure, "."), p.Job, correctRestore)}
	case p.PodProblem != "":
		return RestoreStatus{Blocked: true, Reason: reason.RestoreFailed, Message: fmt.Sprintf("The pod that verifies the backup %s does not run: %s. The cluster was not changed. The restore continues once the pod runs. If the pod's settings are wrong, correct spec.backup.job and delete Job %q. %s", r.BackupSource.Location, strings.TrimSuffix(p.PodProblem, "."), p.Job, correctRestore)}
	case p.State == state.JobSucceeded && w.awaitedBackup(r) != "":
		return RestoreStatus{Reason: reason.WaitingForBackup, Message: fmt.Sprintf("EtcdBackup %q is still saving the data that this restore replaces. The restore begins once it has ended. If you do not need that backup, delete it.", r.RunningBackup)}
	case !w.IsFormed() || !w.HasQuorum():
		return RestoreStatus{Reason: reason.VerifyingBackup, Message: fmt.Sprintf("Verifying the backup %s.", r.BackupSource.Location)}
	default:
		return RestoreStatus{Reason: reason.VerifyingBackup, Message: fmt.Sprintf("Verifying the backup %s. The cluster keeps serving.", r.BackupSource.Location)}
	}
}

// DryRun says what an EtcdRestore would do, and what would be lost.
func DryRun(desired state.Desired, observation state.Observation) RestoreStatus {
	w := newPlanner(desired, observation)
	r := w.RestoreRequest
	if r.Survivor {
		return w.survivorDryRun(r)
	}
	if t := w.restoreBlocker(r); t != nil {
		return RestoreStatus{Reason: reason.DryRunBlocked, Message: "It could not begin. " + t.Message}
	}
	lost := "Writes since the backup would be lost"
	if seen := w.lastRevision(); seen > 0 {
		lost += fmt.Sprintf(" (the members are at revision %d)", seen)
	}
	return RestoreStatus{Reason: reason.DryRun, Message: fmt.Sprintf("The backup %s would be verified. Then all members would stop, and the cluster would form again on new volumes, with spec.replicas %d. Name, Services and certificates stay. %s. The old volumes would be kept.", r.BackupSource.Location, w.Replicas, lost)}
}

// lastRevision is the highest that any member has, by its agent.
func (w *planner) lastRevision() int64 {
	last := int64(0)
	for _, m := range w.Members {
		if m.Agent != nil && m.Agent.Etcd != nil {
			last = max(last, m.Agent.Etcd.Revision)
		}
	}
	return last
}
