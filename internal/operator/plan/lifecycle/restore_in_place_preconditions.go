package lifecycle

import (
	"cmp"
	"fmt"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/lib/message"
	"github.com/quorate/quorate/internal/operator/plan/certificates"
	"github.com/quorate/quorate/internal/operator/plan/decision"
	"github.com/quorate/quorate/internal/operator/plan/list"
	"github.com/quorate/quorate/internal/operator/plan/objects"
	"github.com/quorate/quorate/internal/operator/plan/rollout"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// CheckRestoreCanBegin blocks or waits while a restore from a backup cannot start.
func CheckRestoreCanBegin(c *state.Cluster, request *state.RestoreRequest) *decision.Decision {
	switch fenced := CheckFenceNotRequired(c); {
	case fenced != nil:
		return fenced
	case c.Hibernated:
		return BlockUntilAwake(c, reason.Hibernated, "The cluster is hibernated. The restore begins when it wakes")
	case c.TimelineToReplace() == 0:
		return AwaitFirstTimeline()
	case mayHaveUnreadData(c):
		return decision.Wait(reason.PodsStarting, "The restore begins once the cluster's pods have reported what their volumes hold").Advise(advice.ShowStatus)
	case request.BackupSource.MissingInput != nil:
		return decision.AwaitProblem(request.BackupSource.MissingInput, "")
	case request.QuotaShortage != "" && c.IsFormed():
		return decision.Blocked(reason.QuotaExceeded,
			"The restore needs new volumes beside the old ones, and a Job beside the new members. There is no quota for that: "+request.QuotaShortage,
			advice.RaiseResourceQuota)
	case request.PVCRejection != "" && c.IsFormed():
		return decision.Blocked(reason.RestoreFailed, "The restore must annotate the old PVCs and create new ones. "+request.PVCRejection, advice.AllowRequest)
	case request.StatefulSetRejection != "":
		return decision.Blocked(reason.RestoreFailed,
			"The restore must create the StatefulSet again. The API server refused that in a dry run: "+message.Clause(request.StatefulSetRejection),
			advice.AllowRequest)
	}
	return cmp.Or(
		checkSpecCanStart(c),
		certificates.CheckCertificatesForRestart(c),
		checkOldDataSurvivesStop(c),
		checkPodsReachable(c),
		checkBackupVersion(c, &state.BackupSource{Location: request.BackupSource.Location, Version: request.Verification.Version}),
		checkBackupFitsQuota(c, request.Verification.SizeBytes),
		checkBackupFitsVolumes(c, request.Verification.SizeBytes),
	)
}

// AwaitFirstTimeline is the decision for an EtcdRestore of a cluster that has never formed.
func AwaitFirstTimeline() *decision.Decision {
	return decision.Wait(reason.Forming, "The cluster has not formed, so it has no timeline to replace").Advise(advice.StartFromBackup)
}

// checkSpecCanStart blocks or waits if members may fail to start with the current spec. A restore applies the spec to
// all members at once, without a rollout.
func checkSpecCanStart(c *state.Cluster) *decision.Decision {
	if _, ok := c.SupportedVersion(); !ok {
		return rollout.ReportUnsupportedVersion(c)
	}
	if problem := objects.NewPodProblem(c); problem != nil {
		return decision.AwaitProblem(problem, "The restore has not begun: it stops all members, and their new pods may not start, because ")
	}
	missingClass := list.Filter(c.Members, func(m state.Member) bool {
		return m.Problem != nil && m.Problem.Reason == reason.NoStorageClass && m.PVC != nil && m.PVC.StorageClass == c.StorageClass
	})
	if c.IsFormed() && len(missingClass) > 0 {
		return decision.AwaitMembers(missingClass, reason.NoStorageClass, "The restore needs new volumes, and none can be made").
			Note(state.NotReadyMessages(missingClass))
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
	names := list.Join(state.MemberNames(atRisk))
	cause := fmt.Sprintf("The PVCs of %s are being deleted. Their data would be lost when the pods stop, and the restore could not be rolled back", names)
	giveUp := advice.ReleaseDeletedPVCs.With("pods", names)
	if c.HasQuorum() || c.HasHealthyMajority() {
		return decision.Wait(reason.ReplacingMember, cause).Note("Waiting until the members have moved to new volumes").Advise(giveUp)
	}
	return decision.Blocked(reason.QuorumLost, cause, advice.BackUpWithoutQuorum, giveUp).IfLasting()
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
			"Until then the cluster keeps serving. Waiting for %s.",
		state.NotReadyMessages(unreachable))).Advise(advice.ShowStatus)
}

// checkBackupFitsQuota blocks if the restore would lower etcd's quota below the size of the backup. That
// happens after spec.storage.size was lowered: the old volumes keep their quota, but the new ones get a smaller one.
func checkBackupFitsQuota(c *state.Cluster, databaseBytes int64) *decision.Decision {
	if c.NewVolumeQuota == 0 || c.NewVolumeQuota >= min(databaseBytes, c.Template.QuotaBytes) {
		return nil
	}
	return decision.Blocked(reason.RestoreFailed, fmt.Sprintf("The backup's database has %s, but on new volumes of %s etcd would refuse writes above %s",
		state.FormatMiB(databaseBytes), state.FormatQuantity(c.StorageSize), state.FormatMiB(c.NewVolumeQuota)),
		advice.KeepVolumeSize.With("size", state.FormatQuantity(c.SmallestPVCSize())))
}

// walReserveBytes is the space for a member's WAL: twice the size of two of etcd's WAL files.
const walReserveBytes = 256 << 20

// checkBackupFitsVolumes blocks if the new volumes are too small for the database and the WAL.
func checkBackupFitsVolumes(c *state.Cluster, databaseBytes int64) *decision.Decision {
	// A file system uses up to a sixteenth of the volume for itself.
	requiredBytes := (databaseBytes + walReserveBytes) / 15 * 16
	if c.StorageSize == 0 || requiredBytes <= c.StorageSize {
		return nil
	}
	return decision.Blocked(reason.RestoreFailed, fmt.Sprintf("The backup's database has %s. With etcd's log it does not fit on volumes of %s",
		state.FormatMiB(databaseBytes), state.FormatQuantity(c.StorageSize)), advice.ExpandVolumes.With("size", fmt.Sprintf("%dGi", requiredBytes>>30+1)))
}
