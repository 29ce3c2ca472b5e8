package plan

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/member/memberapi"
)

// Origin is the backup that a new cluster begins with, and the Job that brings it.
type Origin struct {
	// Where is the backup for people; empty while it is not known.
	Where string
	// Unchecked: whoever can write to the store may have made it.
	Unchecked bool
	// Missing says what is wanted and not there: the backup itself, or a Secret.
	Missing *Trouble
	// State is how far the Job of that name is; Trouble is why its pod does not start, Failure
	// why it failed.
	State                 JobState
	Job, Trouble, Failure string
	// SHA256, Version and Revision are of the snapshot that the Job has brought to
	// every volume, once it has; Version is the etcd release that it is from and
	// Revision its last, where they are known.
	SHA256, Version string
	Revision        int64
}

// JobState is how far a Job is that brings a snapshot to the members.
type JobState string

// The states of a Job; it is absent where nothing else is said.
const (
	JobRunning   JobState = "Runs"
	JobSucceeded JobState = "Done"
	JobFailed    JobState = "Failed"
)

// SendSnapshot starts the Job that brings the snapshot to these volumes.
type SendSnapshot struct{ Members []BootstrapMember }

// DeleteSendJob deletes that Job.
type DeleteSendJob struct{}

func (SendSnapshot) action()  {}
func (DeleteSendJob) action() {}

func (a SendSnapshot) String() string { return "SendSnapshot " + volumes(a.Members) }
func (DeleteSendJob) String() string  { return "DeleteSendJob" }

// rollbackAdvice is how a restore in place is taken back; empty for a new cluster.
func (w *world) rollbackAdvice() string {
	if rec := w.Record.Restore; rec.active() {
		return fmt.Sprintf(" The cluster serves no clients now. To return to the data that it had, delete EtcdRestore %q.", rec.Name)
	}
	return ""
}

// otherBackupAdvice is the way out of a mistyped store: the API server lets nobody change it.
func (w *world) otherBackupAdvice() string {
	return cmp.Or(w.rollbackAdvice(), " To name another backup or store, delete the EtcdCluster and apply a corrected one.")
}

func (w *world) jobField() string {
	if w.Record.Restore.active() {
		return "spec.backup.job of the EtcdRestore"
	}
	return "spec.bootstrap.restore.job"
}

// copySnapshot sees to it that the same snapshot lies on every volume before anything is
// granted; nil once it does. Nothing starts from anything else.
func copySnapshot(w *world, candidates []Member) *Decision {
	src := w.Origin
	if src == nil {
		return wait(ReasonRestoring, "The backup to restore is not known yet.")
	}
	staged := withoutSnapshot(candidates, src.SHA256) == ""
	copying := wait(ReasonRestoring, fmt.Sprintf("Copying the backup %s to the members%s.", src.Where, copyProgress(candidates)))
	switch {
	case src.State == JobSucceeded && staged:
		return incompatibleBackup(w, src)
	case src.State == JobSucceeded && slices.ContainsFunc(candidates, receivesSnapshot):
		return copying
	case src.State == JobSucceeded:
		return act(DeleteSendJob{}, ReasonRestoring, fmt.Sprintf("Some volumes lack the snapshot (%s). Copying it again.", withoutSnapshot(candidates, src.SHA256)))
	case src.State == JobFailed:
		return blocked(ReasonRestoreFailed, fmt.Sprintf("The backup %s cannot be restored: %s. No volume was changed. Fix the cause, then delete Job %q to try again.", src.Where, strings.TrimSuffix(src.Failure, "."), src.Job)+w.otherBackupAdvice())
	case src.State == JobRunning && src.Trouble != "":
		return blocked(ReasonRestoreFailed, fmt.Sprintf("The pod that copies the backup %s to the members does not run: %s. If the pod's settings are the cause, correct %s. To start another pod, delete Job %q.", src.Where, strings.TrimSuffix(src.Trouble, "."), w.jobField(), src.Job)+w.otherBackupAdvice())
	case src.State == JobRunning && src.Failure != "":
		return wait(ReasonRestoring, fmt.Sprintf("Copying the backup %s to the members. An attempt failed: %s. It is tried again.", src.Where, strings.TrimSuffix(src.Failure, "."))+w.rollbackAdvice())
	case src.State == JobRunning:
		return copying
	case src.Missing != nil && src.Missing.Passing:
		return wait(src.Missing.Reason, src.Missing.Message+w.rollbackAdvice())
	case src.Missing != nil:
		return blocked(src.Missing.Reason, src.Missing.Message+w.rollbackAdvice())
	}
	return act(SendSnapshot{asBootstrapMembers(candidates)}, ReasonRestoring, fmt.Sprintf("A Job copies the backup %s to the members before they start.", src.Where))
}

// restore is what the grant says of the snapshot; nil where the cluster begins empty.
func (w *world) restore() *memberapi.Restore {
	if !w.Restores {
		return nil
	}
	if w.Exactly {
		return &memberapi.Restore{SHA256: w.Origin.SHA256}
	}
	return &memberapi.Restore{SHA256: w.Origin.SHA256, BumpRevisions: w.bump(), MarkCompacted: true}
}

// incompatibleBackup refuses data that the release asked for cannot read; agents refuse it too.
func incompatibleBackup(w *world, src *Origin) *Decision {
	from, err := etcd.ParseVersion(src.Version)
	to, ok := w.supportedVersion()
	if err != nil || !ok || from.Minor == to.Minor || from.Minor+1 == to.Minor {
		return nil
	}
	lines := from.Line()
	if next := (etcd.Version{Major: from.Major, Minor: from.Minor + 1}).Line(); slices.Contains(etcd.SupportedLines(), next) {
		lines += " or " + next
	}
	return blocked(ReasonIncompatibleVersion, fmt.Sprintf("The backup %s was made by etcd %s, and etcd %s cannot read it. Set spec.version to a release of %s.", src.Where, src.Version, w.Version, lines))
}

// hasSnapshot reports whether a snapshot lies on a volume, be it that it is restored.
func hasSnapshot(m Member, sha256 string) bool {
	s := m.Agent.Snapshot
	return s != nil && s.State != memberapi.SnapshotReceiving && s.SHA256 == sha256
}

// receivesSnapshot: a member was asked before the last of the snapshot came, and the Job after.
func receivesSnapshot(m Member) bool {
	return m.Agent.Snapshot != nil && m.Agent.Snapshot.State == memberapi.SnapshotReceiving
}

// withoutSnapshot names the members on whose volumes the snapshot does not lie.
func withoutSnapshot(candidates []Member, sha256 string) string {
	without := keep(candidates, func(m Member) bool {
		s := m.Agent.Snapshot
		return sha256 == "" || s == nil || s.State != memberapi.SnapshotStaged || s.SHA256 != sha256
	})
	return join(memberNames(without))
}

// copyProgress says how much has arrived where least has.
func copyProgress(candidates []Member) string {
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
