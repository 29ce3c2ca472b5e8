package lifecycle

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/lib/message"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/operator/plan/action"
	"github.com/quorate/quorate/internal/operator/plan/decision"
	"github.com/quorate/quorate/internal/operator/plan/list"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// rollbackAdvice is for an in-place restore, during which the cluster serves no clients. There is none for a new cluster.
func rollbackAdvice(c *state.Cluster) advice.Advice {
	if record := c.Record.Restore; record.InProgress() {
		return advice.RollBackRestore.With("restore", record.Name)
	}
	return advice.Advice{}
}

// reportFailedSendJob is blocked by a Job that has failed or cannot run. Its last advice is for a mistyped backup or store.
func reportFailedSendJob(c *state.Cluster, source *state.BackupSource, cause string) *decision.Decision {
	return decision.Blocked(reason.RestoreFailed, cause, source.Advice...).
		Advise(advice.RetryRestoreJob.With("job", source.Job),
			cmp.Or(rollbackAdvice(c).Proven(), advice.CorrectSpec.With("field", "spec.bootstrap, if that is the cause")))
}

// SkippedRestoreNote says that existing data took precedence over the backup. It is empty if it did not.
func SkippedRestoreNote(c *state.Cluster) (m message.Message) {
	if !c.RestoreSkipped {
		return m
	}
	return m.Note("It serves the data that its PVCs already had, because spec.bootstrap.restore applies only to empty volumes").Advise(advice.StartFromBackup)
}

// copySnapshot stages the same snapshot on every volume before the bootstrap is recorded, so that no member can start
// from other data. It returns nil once that is done, or if the store has no backup of the cluster.
func copySnapshot(c *state.Cluster, candidates []state.Member) *decision.Decision {
	source := c.BackupSource
	if source == nil {
		return decision.Wait(reason.Restoring, "The backup to restore is not known yet.")
	}
	switch {
	case source.JobOutdated:
		return decision.Act(action.DeleteSendJob{}, reason.Restoring,
			fmt.Sprintf("The EtcdCluster, its store or the operator has changed. Replacing Job %q.", source.Job))
	case source.State == state.JobFailed && source.Retryable: // The back-off between the Job's pods limits the rate.
		return decision.Act(action.DeleteSendJob{}, reason.Restoring,
			fmt.Sprintf("The store is not available: %s. Trying again.", message.Clause(source.Failure))).Advise(source.Advice...).Advise(rollbackAdvice(c))
	case source.EmptyStore != nil:
		return nil
	}
	return runSendJob(c, source, candidates)
}

// runSendJob starts the Job that copies the snapshot, and follows it until the snapshot is on every volume.
func runSendJob(c *state.Cluster, source *state.BackupSource, candidates []state.Member) *decision.Decision {
	staged := joinNamesWithoutSnapshot(candidates, source.SHA256) == ""
	activity := describeSendJob(source, candidates)
	switch {
	case source.State == state.JobSucceeded && staged:
		return checkBackupVersion(c, source)
	case source.State == state.JobSucceeded && slices.ContainsFunc(candidates, state.Member.IsReceivingSnapshot):
		return decision.Wait(reason.Restoring, activity)
	case source.State == state.JobSucceeded:
		return decision.Act(action.DeleteSendJob{}, reason.Restoring,
			fmt.Sprintf("Some volumes lack the snapshot (%s). Copying it again.", joinNamesWithoutSnapshot(candidates, source.SHA256)))
	case source.State == state.JobFailed:
		return reportFailedSendJob(c, source,
			fmt.Sprintf("The backup %s cannot be restored: %s. No volume was changed", source.Location, message.Clause(source.Failure)))
	case source.State == state.JobRunning && source.PodProblem != "":
		return reportFailedSendJob(c, source,
			fmt.Sprintf("The pod that copies the backup %s to the members does not run: %s", source.Location, message.Clause(source.PodProblem)))
	case source.State == state.JobRunning && source.Failure != "":
		return decision.Wait(reason.Restoring, activity).Note("An attempt failed: "+message.Clause(source.Failure), "It is tried again").
			Advise(source.Advice...).Advise(rollbackAdvice(c))
	case source.State == state.JobRunning:
		return decision.Wait(reason.Restoring, activity)
	case source.MissingInput != nil && source.MissingInput.Transient:
		return decision.AwaitProblem(source.MissingInput, "").Advise(rollbackAdvice(c))
	case source.MissingInput != nil:
		return decision.AwaitProblem(source.MissingInput, "").Advise(rollbackAdvice(c).Proven())
	}
	return decision.Act(action.SendSnapshot{Members: asBootstrapMembers(candidates)}, reason.Restoring, activity)
}

// describeSendJob says what the Job does. A Job that searches the store has no backup to copy until a member receives one.
func describeSendJob(source *state.BackupSource, candidates []state.Member) string {
	if source.MayFindNoBackup && !slices.ContainsFunc(candidates, func(m state.Member) bool { return m.Agent.Snapshot != nil }) {
		return fmt.Sprintf("A Job looks for the backup %s, and reads it if the store has one.", source.Location)
	}
	return fmt.Sprintf("A Job reads the backup %s, and copies it to the members.", source.Location)
}

// beginFromBackup returns the action that records a bootstrap from the staged snapshot.
func beginFromBackup(c *state.Cluster, candidates []state.Member) action.BeginBootstrap {
	return action.BeginBootstrap{
		Members: asBootstrapMembers(candidates), Restore: &memberapi.Restore{SHA256: c.BackupSource.SHA256},
		Timeline: decision.ForkTimeline(c, c.BackupSource.Timeline),
	}
}

// checkBackupVersion blocks the restore of a backup that spec.version cannot read. The agents enforce the same rule.
func checkBackupVersion(c *state.Cluster, source *state.BackupSource) *decision.Decision {
	from, err := etcd.ParseVersion(source.Version)
	to, ok := c.SupportedVersion()
	if err != nil || !ok || slices.Contains(from.ReaderLines(), to.Line()) {
		return nil
	}
	fix := advice.ConvertData.With("oldest", etcd.OldestReadable.Line(), "newest", slices.Max(etcd.SupportedLines()))
	if lines := from.ReaderLines(); len(lines) > 0 {
		fix = advice.ChangeVersion.With("version", lines[len(lines)-1])
	}
	return decision.Blocked(reason.IncompatibleVersion,
		fmt.Sprintf("The backup %s was made by etcd %s, and etcd %s cannot read it", source.Location, source.Version, c.Version), fix)
}

// hasSnapshot reports whether the complete snapshot is on the member's volume, either staged or being restored.
func hasSnapshot(m state.Member, sha256 string) bool {
	snapshot := m.Agent.Snapshot
	return snapshot != nil && snapshot.State != memberapi.SnapshotReceiving && snapshot.SHA256 == sha256
}

// joinNamesWithoutSnapshot formats the names of the members on whose volumes the snapshot is not staged. It returns ""
// if there are none.
func joinNamesWithoutSnapshot(candidates []state.Member, sha256 string) string {
	lacking := list.Filter(candidates, func(m state.Member) bool {
		snapshot := m.Agent.Snapshot
		return sha256 == "" || snapshot == nil || snapshot.State != memberapi.SnapshotStaged || snapshot.SHA256 != sha256
	})
	return list.Join(state.MemberNames(lacking))
}
