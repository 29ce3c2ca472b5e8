package lifecycle

import (
	"cmp"
	"fmt"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/operator/plan/certificates"
	"github.com/quorate/quorate/internal/operator/plan/decision"
	"github.com/quorate/quorate/internal/operator/plan/list"
	"github.com/quorate/quorate/internal/operator/plan/objects"
	"github.com/quorate/quorate/internal/operator/plan/rollout"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// RestoreBlocker returns the problem that keeps a restore from a backup from starting, or nil if it can start.
func RestoreBlocker(c *state.Cluster, request *state.RestoreRequest) *state.Problem {
	switch fenced := CheckFenceNotRequired(c); {
	case fenced != nil:
		return &state.Problem{Reason: fenced.Reason, Message: fenced.Message, Transient: fenced.Outcome == decision.OutcomeWait}
	case c.Hibernated:
		return &state.Problem{Reason: reason.Hibernated, Message: "The cluster is hibernated. Set spec.hibernated to false: the restore then begins."}
	case c.TimelineToReplace() == 0:
		return &state.Problem{Reason: reason.Forming, Transient: true, Message: NotFormedMessage}
	case mayHaveUnreadData(c):
		return &state.Problem{
			Reason:    reason.PodsStarting,
			Transient: true,
			Message: "The restore begins once the cluster's pods have reported what their volumes hold. " +
				"The EtcdCluster's condition Ready says what it waits for.",
		}
	case request.BackupSource.MissingInput != nil:
		return request.BackupSource.MissingInput
	case request.QuotaShortage != "" && c.IsFormed():
		return &state.Problem{Reason: reason.QuotaExceeded, Message: restoreQuotaMessage(request.QuotaShortage)}
	case request.PVCRejection != "" && c.IsFormed():
		return &state.Problem{
			Reason: reason.RestoreFailed,
			Message: fmt.Sprintf("The restore must annotate the old PVCs and create new ones. %s. Change the LimitRange: the restore then begins.",
				request.PVCRejection),
		}
	case request.StatefulSetRejection != "":
		return &state.Problem{Reason: reason.RestoreFailed, Message: statefulSetRejectedMessage(request.StatefulSetRejection)}
	}
	if d := cmp.Or(
		checkSpecCanStart(c),
		certificates.CheckCertificatesForRestart(c),
		checkOldDataSurvivesStop(c),
		checkPodsReachable(c),
		checkBackupVersion(c, &state.BackupSource{Location: request.BackupSource.Location, Version: request.Verification.Version}),
	); d != nil {
		return &state.Problem{Reason: d.Reason, Message: d.Message, Transient: d.Outcome == decision.OutcomeWait}
	}
	return cmp.Or(checkBackupFitsQuota(c, request.Verification.SizeBytes), checkBackupFitsVolumes(c, request.Verification.SizeBytes))
}

// checkSpecCanStart blocks or waits if members may fail to start with the current spec. A restore applies the spec to
// all members at once, without a rollout.
func checkSpecCanStart(c *state.Cluster) *decision.Decision {
	if _, ok := c.SupportedVersion(); !ok {
		return decision.Blocked(reason.VersionUnsupported, rollout.UnsupportedVersionMessage(c.Version))
	}
	if problem := objects.NewPodProblem(c); problem != nil {
		return decision.AwaitProblem(problem, "The restore has not begun: it stops all members, and their new pods may not start, because "+problem.Message)
	}
	missingClass := list.Filter(c.Members, func(m state.Member) bool {
		return m.Problem != nil && m.Problem.Reason == reason.NoStorageClass && m.PVC != nil && m.PVC.StorageClass == c.StorageClass
	})
	if c.IsFormed() && len(missingClass) > 0 {
		return decision.Blocked(reason.NoStorageClass, fmt.Sprintf("The restore needs new volumes, and none can be made. %s.", state.NotReadyMessages(missingClass)))
	}
	switch {
	case !c.IsFormed() || !c.Template.Changes.Any():
		return nil
	case c.Template.Validation != "" || rollout.IsImageUndecided(c) && c.Image.Validation != "":
		return rollout.CheckValidation(c)
	case !c.HasQuorum() || rollout.CheckSpecChange(c) != nil:
		return nil // A validation that cannot start must not keep a cluster down.
	default:
		return cmp.Or(rollout.CheckValidation(c), decision.Wait(reason.RollingOut, "The restore begins once the changed spec of the EtcdCluster is checked."))
	}
}

// checkOldDataSurvivesStop holds a restore while a member's data would be lost with its pod. That data could be
// neither retained nor used for a rollback.
func checkOldDataSurvivesStop(c *state.Cluster) *decision.Decision {
	atRisk := list.Filter(c.Members, func(m state.Member) bool {
		return state.LosesVolumeWithPod(m) && m.HasFormedVolume() && !m.IsDataLossConfirmed()
	})
	if len(atRisk) == 0 {
		return nil
	}
	message := fmt.Sprintf(
		"The PVCs of %s are being deleted. Their data would be lost when the pods stop, and the restore could not be rolled back.",
		list.Join(state.MemberNames(atRisk)))
	const discardAdvice = "To give that data up, delete these pods: the restore then begins."
	if c.HasQuorum() || c.HasHealthyMajority() {
		return decision.Wait(reason.ReplacingMember, message+" Waiting until the members have moved to new volumes."+decision.LastResort(c, " "+discardAdvice))
	}
	return decision.BlockedOnceLasted(c, reason.QuorumLost, message, "To save it first, make an EtcdBackup with spec.withoutQuorum. "+discardAdvice)
}

// checkPodsReachable keeps a cluster serving if a restore would stop its healthy members and then get stuck. Every old
// pod must be able to terminate, and every new pod to run.
//
// An answer from the agent shows that. The absence of a problem does not, because Kubernetes reports a failed node
// late. A crash-looping pod passes, because its node works.
func checkPodsReachable(c *state.Cluster) *decision.Decision {
	unreachable := list.Filter(c.ExpectedMembers(), func(m state.Member) bool { return m.Pod != state.PodRunning || m.Agent == nil && !m.IsCrashLooping() })
	if len(unreachable) == 0 || !c.HasQuorum() {
		return nil
	}
	return decision.AwaitMembers(unreachable, reason.MemberNotReady, fmt.Sprintf(
		"The restore needs the pods of all members, and begins once they run and answer. "+
			"Until then the cluster keeps serving. Waiting for %s. The conditions of the EtcdCluster say what else may help.",
		state.NotReadyMessages(unreachable)))
}

// checkBackupFitsQuota returns a problem if the restore would lower etcd's quota below the size of the backup. That
// happens after spec.storage.size was lowered: the old volumes keep their quota, but the new ones get a smaller one.
func checkBackupFitsQuota(c *state.Cluster, databaseBytes int64) *state.Problem {
	if c.NewVolumeQuota == 0 || c.NewVolumeQuota >= min(databaseBytes, c.Template.QuotaBytes) {
		return nil
	}
	return &state.Problem{
		Reason: reason.RestoreFailed,
		Message: fmt.Sprintf(
			"The backup's database has %s, but on new volumes of %s etcd would refuse writes above %s. "+
				"Set spec.storage.size of the EtcdCluster back to %s: the restore then begins.",
			state.FormatMiB(databaseBytes), state.FormatQuantity(c.StorageSize), state.FormatMiB(c.NewVolumeQuota),
			state.FormatQuantity(c.SmallestPVCSize())),
	}
}

// walReserveBytes is the space for a member's WAL: twice the size of two of etcd's WAL files.
const walReserveBytes = 256 << 20

// checkBackupFitsVolumes returns a problem if the new volumes are too small for the database and the WAL.
func checkBackupFitsVolumes(c *state.Cluster, databaseBytes int64) *state.Problem {
	// A file system uses up to a sixteenth of the volume for itself.
	requiredBytes := (databaseBytes + walReserveBytes) / 15 * 16
	if c.StorageSize == 0 || requiredBytes <= c.StorageSize {
		return nil
	}
	const gibibyte = 1 << 30
	requiredGiB := requiredBytes/gibibyte + 1
	return &state.Problem{
		Reason: reason.RestoreFailed,
		Message: fmt.Sprintf(
			"The backup's database has %d MiB. With etcd's log it does not fit on volumes of %s. "+
				"Set spec.storage.size of the EtcdCluster to %dGi or more: the restore then begins.",
			databaseBytes>>20, state.FormatQuantity(c.StorageSize), requiredGiB),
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

const NotFormedMessage = "The cluster has not formed, so it has no timeline to replace. To start a new cluster from a backup, use spec.bootstrap.restore."
