package plan

import (
	"cmp"
	"fmt"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/operator/plan/list"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// restoreBlocker returns the problem that keeps a restore from a backup from starting, or nil if it can start.
func (p *planner) restoreBlocker(request *state.RestoreRequest) *state.Problem {
	switch fenced := p.checkFenceNotRequired(); {
	case fenced != nil:
		return &state.Problem{Reason: fenced.Reason, Message: fenced.Message, Transient: fenced.Outcome == OutcomeWait}
	case p.Hibernated:
		return &state.Problem{Reason: reason.Hibernated, Message: "The cluster is hibernated. Set spec.hibernated to false: the restore then begins."}
	case p.TimelineToReplace() == 0:
		return &state.Problem{Reason: reason.Forming, Transient: true, Message: notFormedMessage}
	case p.mayHaveUnreadData():
		return &state.Problem{
			Reason:    reason.PodsStarting,
			Transient: true,
			Message: "The restore begins once the cluster's pods have reported what their volumes hold. " +
				"The EtcdCluster's condition Ready says what it waits for.",
		}
	case request.BackupSource.MissingInput != nil:
		return request.BackupSource.MissingInput
	case request.QuotaShortage != "" && p.IsFormed():
		return &state.Problem{Reason: reason.QuotaExceeded, Message: restoreQuotaMessage(request.QuotaShortage)}
	case request.PVCRejection != "" && p.IsFormed():
		return &state.Problem{
			Reason: reason.RestoreFailed,
			Message: fmt.Sprintf("The restore must annotate the old PVCs and create new ones. %s. Change the LimitRange: the restore then begins.",
				request.PVCRejection),
		}
	case request.StatefulSetRejection != "":
		return &state.Problem{Reason: reason.RestoreFailed, Message: statefulSetRejectedMessage(request.StatefulSetRejection)}
	}
	if d := cmp.Or(
		p.checkSpecCanStart(),
		p.checkCertificatesForRestart(),
		p.checkOldDataSurvivesStop(),
		p.checkPodsReachable(),
		checkBackupVersion(p, &state.BackupSource{Location: request.BackupSource.Location, Version: request.Verification.Version}),
	); d != nil {
		return &state.Problem{Reason: d.Reason, Message: d.Message, Transient: d.Outcome == OutcomeWait}
	}
	return cmp.Or(p.checkBackupFitsQuota(request.Verification.SizeBytes), p.checkBackupFitsVolumes(request.Verification.SizeBytes))
}

// checkSpecCanStart blocks or waits if members may fail to start with the current spec. A restore applies the spec to
// all members at once, without a rollout.
func (p *planner) checkSpecCanStart() *Decision {
	if _, ok := p.SupportedVersion(); !ok {
		return blocked(reason.VersionUnsupported, unsupportedVersionMessage(p.Version))
	}
	if problem := p.newPodProblem(); problem != nil {
		return awaitProblem(problem, "The restore has not begun: it stops all members, and their new pods may not start, because "+problem.Message)
	}
	missingClass := list.Filter(p.Members, func(m state.Member) bool {
		return m.Problem != nil && m.Problem.Reason == reason.NoStorageClass && m.PVC != nil && m.PVC.StorageClass == p.StorageClass
	})
	if p.IsFormed() && len(missingClass) > 0 {
		return blocked(reason.NoStorageClass, fmt.Sprintf("The restore needs new volumes, and none can be made. %s.", state.NotReadyMessages(missingClass)))
	}
	switch {
	case !p.IsFormed() || !p.Template.Changes.Any():
		return nil
	case p.Template.Validation != "" || p.isImageUndecided() && p.Image.Validation != "":
		return p.checkValidation()
	case !p.HasQuorum() || p.checkSpecChange() != nil:
		return nil // A validation that cannot start must not keep a cluster down.
	default:
		return cmp.Or(p.checkValidation(), wait(reason.RollingOut, "The restore begins once the changed spec of the EtcdCluster is checked."))
	}
}

// checkOldDataSurvivesStop holds a restore while a member's data would be lost with its pod. That data could be
// neither retained nor used for a rollback.
func (p *planner) checkOldDataSurvivesStop() *Decision {
	atRisk := list.Filter(p.Members, func(m state.Member) bool {
		return state.LosesVolumeWithPod(m) && m.HasFormedVolume() && !m.IsDataLossConfirmed()
	})
	if len(atRisk) == 0 {
		return nil
	}
	message := fmt.Sprintf(
		"The PVCs of %s are being deleted. Their data would be lost when the pods stop, and the restore could not be rolled back.",
		list.Join(state.MemberNames(atRisk)))
	const discardAdvice = "To give that data up, delete these pods: the restore then begins."
	if p.HasQuorum() || p.HasHealthyMajority() {
		return wait(reason.ReplacingMember, message+" Waiting until the members have moved to new volumes."+p.lastResort(" "+discardAdvice))
	}
	return p.blockedOnceLasted(reason.QuorumLost, message, "To save it first, make an EtcdBackup with spec.withoutQuorum. "+discardAdvice)
}

// checkPodsReachable keeps a cluster serving if a restore would stop its healthy members and then get stuck. Every old
// pod must be able to terminate, and every new pod to run.
//
// An answer from the agent shows that. The absence of a problem does not, because Kubernetes reports a failed node
// late. A crash-looping pod passes, because its node works.
func (p *planner) checkPodsReachable() *Decision {
	unreachable := list.Filter(p.ExpectedMembers(), func(m state.Member) bool { return m.Pod != state.PodRunning || m.Agent == nil && !m.IsCrashLooping() })
	if len(unreachable) == 0 || !p.HasQuorum() {
		return nil
	}
	return awaitMembers(unreachable, reason.MemberNotReady, fmt.Sprintf(
		"The restore needs the pods of all members, and begins once they run and answer. "+
			"Until then the cluster keeps serving. Waiting for %s. The conditions of the EtcdCluster say what else may help.",
		state.NotReadyMessages(unreachable)))
}

// checkBackupFitsQuota returns a problem if the restore would lower etcd's quota below the size of the backup. That
// happens after spec.storage.size was lowered: the old volumes keep their quota, but the new ones get a smaller one.
func (p *planner) checkBackupFitsQuota(databaseBytes int64) *state.Problem {
	if p.NewVolumeQuota == 0 || p.NewVolumeQuota >= min(databaseBytes, p.Template.QuotaBytes) {
		return nil
	}
	return &state.Problem{
		Reason: reason.RestoreFailed,
		Message: fmt.Sprintf(
			"The backup's database has %s, but on new volumes of %s etcd would refuse writes above %s. "+
				"Set spec.storage.size of the EtcdCluster back to %s: the restore then begins.",
			state.FormatMiB(databaseBytes), state.FormatQuantity(p.StorageSize), state.FormatMiB(p.NewVolumeQuota),
			state.FormatQuantity(p.smallestPVCSize())),
	}
}

// walReserveBytes is the space for a member's WAL: twice the size of two of etcd's WAL files.
const walReserveBytes = 256 << 20

// checkBackupFitsVolumes returns a problem if the new volumes are too small for the database and the WAL.
func (p *planner) checkBackupFitsVolumes(databaseBytes int64) *state.Problem {
	// A file system uses up to a sixteenth of the volume for itself.
	requiredBytes := (databaseBytes + walReserveBytes) / 15 * 16
	if p.StorageSize == 0 || requiredBytes <= p.StorageSize {
		return nil
	}
	const gibibyte = 1 << 30
	requiredGiB := requiredBytes/gibibyte + 1
	return &state.Problem{
		Reason: reason.RestoreFailed,
		Message: fmt.Sprintf(
			"The backup's database has %d MiB. With etcd's log it does not fit on volumes of %s. "+
				"Set spec.storage.size of the EtcdCluster to %dGi or more: the restore then begins.",
			databaseBytes>>20, state.FormatQuantity(p.StorageSize), requiredGiB),
	}
}

func restoreQuotaMessage(shortage string) string {
	return fmt.Sprintf(
		"The restore needs new volumes beside the old ones, and a Job beside the new members. "+
			"There is no quota for that: %s. Raise the quota: the restore then begins.",
		shortage)
}

func statefulSetRejectedMessage(rejection string) string {
	return fmt.Sprintf(
		"The restore must create the StatefulSet again. The API server refused that in a dry run: %s. "+
			"Allow this StatefulSet: the restore then begins.",
		rejection)
}
