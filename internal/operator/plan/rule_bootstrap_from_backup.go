package plan

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/operator/plan/action"
	"github.com/quorate/quorate/internal/operator/plan/list"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// rollbackAdvice is how a restore in place is taken back; empty for a new cluster.
func (w *planner) rollbackAdvice() string {
	if rec := w.Record.Restore; rec.InProgress() {
		return fmt.Sprintf(" The cluster serves no clients now. To return to the data that it had, delete EtcdRestore %q.", rec.Name)
	}
	return ""
}

// otherBackupAdvice is the way out of a mistyped store: the API server lets nobody change it.
func (w *planner) otherBackupAdvice() string {
	return cmp.Or(w.rollbackAdvice(), " To name another backup or store, delete the EtcdCluster and apply a corrected one.")
}

func (w *planner) jobField() string {
	if w.Record.Restore.InProgress() {
		return "spec.backup.job of the EtcdRestore"
	}
	return "spec.bootstrap.restore.job"
}

// copySnapshot sees to it that the same snapshot lies on every volume before anything is
// granted; nil once it does. Nothing starts from anything else.
func copySnapshot(w *planner, candidates []state.Member) *Decision {
	src := w.BackupSource
	if src == nil {
		return wait(reason.Restoring, "The backup to restore is not known yet.")
	}
	staged := withoutSnapshot(candidates, src.SHA256) == ""
	copying := wait(reason.Restoring, fmt.Sprintf("Copying the backup %s to the members%s.", src.Location, copyProgress(candidates)))
	switch {
	case src.State == state.JobSucceeded && staged:
		return incompatibleBackup(w, src)
	case src.State == state.JobSucceeded && slices.ContainsFunc(candidates, receivesSnapshot):
		return copying
	case src.State == state.JobSucceeded:
		return act(action.DeleteSendJob{}, reason.Restoring, fmt.Sprintf("Some volumes lack the snapshot (%s). Copying it again.", withoutSnapshot(candidates, src.SHA256)))
	case src.State == state.JobFailed:
		return blocked(reason.RestoreFailed, fmt.Sprintf("The backup %s cannot be restored: %s. No volume was changed. Fix the cause, then delete Job %q to try again.", src.Location, strings.TrimSuffix(src.Failure, "."), src.Job)+w.otherBackupAdvice())
	case src.State == state.JobRunning && src.PodProblem != "":
		return blocked(reason.RestoreFailed, fmt.Sprintf("The pod that copies the backup %s to the members does not run: %s. If the pod's settings are the cause, correct %s. To start another pod, delete Job %q.", src.Location, strings.TrimSuffix(src.PodProblem, "."), w.jobField(), src.Job)+w.otherBackupAdvice())
	case src.State == state.JobRunning && src.Failure != "":
		return wait(reason.Restoring, fmt.Sprintf("Copying the backup %s to the members. An attempt failed: %s. It is tried again.", src.Location, strings.TrimSuffix(src.Failure, "."))+w.rollbackAdvice())
	case src.State == state.JobRunning:
		return copying
	case src.Missing != nil && src.Missing.Transient:
		return wait(src.Missing.Reason, src.Missing.Message+w.rollbackAdvice())
	case src.Missing != nil:
		return blocked(src.Missing.Reason, src.Missing.Message+w.rollbackAdvice())
	}
	return act(action.SendSnapshot{Members: asBootstrapMembers(candidates)}, reason.Restoring, fmt.Sprintf("A Job copies the backup %s to the members before they start.", src.Location))
}

// restore is what the grant says of the snapshot; nil where the cluster begins empty.
func (w *planner) restore() *memberapi.Restore {
	if !w.Restores {
		return nil
	}
	if w.Exactly {
		return &memberapi.Restore{SHA256: w.BackupSource.SHA256}
	}
	return &memberapi.Restore{SHA256: w.BackupSource.SHA256, BumpRevisions: w.bump(), MarkCompacted: true}
}

// incompatibleBackup refuses data that the release asked for cannot read; agents refuse it too.
func incompatibleBackup(w *planner, src *state.BackupSource) *Decision {
	from, err := etcd.ParseVersion(src.Version)
	to, ok := w.SupportedVersion()
	if err != nil || !ok || from.Minor == to.Minor || from.Minor+1 == to.Minor {
		return nil
	}
	lines := from.Line()
	if next := (etcd.Version{Major: from.Major, Minor: from.Minor + 1}).Line(); slices.Contains(etcd.SupportedLines(), next) {
		lines += " or " + next
	}
	return blocked(reason.IncompatibleVersion, fmt.Sprintf("The backup %s was made by etcd %s, and etcd %s cannot read it. Set spec.version to a release of %s.", src.Location, src.Version, w.Version, lines))
}

// hasSnapshot reports whether a snapshot lies on a volume, be it that it is restored.
func hasSnapshot(m state.Member, sha256 string) bool {
	s := m.Agent.Snapshot
	return s != nil && s.State != memberapi.SnapshotReceiving && s.SHA256 == sha256
}

// receivesSnapshot: a member was asked before the last of the snapshot came, and the Job after.
func receivesSnapshot(m state.Member) bool {
	return m.Agent.Snapshot != nil && m.Agent.Snapshot.State == memberapi.SnapshotReceiving
}

// withoutSnapshot names the members on whose volumes the snapshot does not lie.
func withoutSnapshot(candidates []state.Member, sha256 string) string {
	without := list.Filter(candidates, func(m state.Member) bool {
		s := m.Agent.Snapshot
		return sha256 == "" || s == nil || s.State != memberapi.SnapshotStaged || s.SHA256 != sha256
	})
	return list.Join(state.MemberNames(without))
}

// copyProgress says how much has arrived where least has.
func copyProgress(candidates []state.Member) string {
	least, size := int64(-1), int64(0)
	for _, m := range candidates {
		if s := m.Agent.Snapshot; s != nil && s.Size > 0 && (least < 0 || s.Received < least) {
			least, size = s.Received, s.Size
		}
	}
	if size == 0 {
		return ""
	}
	return fmt.Sprintf(": %d%% of %d MiB", least*100/size, size>>20)
}
