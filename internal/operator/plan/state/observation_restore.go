package state

import (
	"slices"

	"github.com/quorate/quorate/internal/lib/etcd"
)

// RestoreRequest is an EtcdRestore that is carried out, or wants to be.
type RestoreRequest struct {
	Name, UID string
	// Survivor: the data is that of a member; otherwise that of Origin.
	Survivor bool
	// Lost are the members that a person declares lost, for a survivor.
	Lost []etcd.MemberID
	// SupersededBy names a later EtcdRestore from a backup: it takes the place of one from a
	// survivor where nobody can survive. Empty for none.
	SupersededBy string
	// BackupSource is the backup, and how far the Job is that brings it.
	BackupSource BackupSource
	// Verification is how far the Job is that reads it through beforehand.
	Verification Verification
	// Shortage says which quota leaves no room for new volumes beside those that are kept, as
	// a clause for people; empty where all do.
	Shortage string
	// ClaimRefused says which LimitRange refuses the old or the new PVCs.
	ClaimRefused string
	// StatefulSetRejected is why the API server would not create the StatefulSet again.
	StatefulSetRejected string
	// RunningBackup is an EtcdBackup of the cluster that was applied before the EtcdRestore, and still runs.
	RunningBackup string
}

// Verification is how far a backup was read through before a cluster is stopped for it.
type Verification struct {
	State JobState
	// Old: it was read through a while ago, and may be gone since; or what was found is lost.
	Old bool
	// Job is the name of the Job. Trouble is why its pod does not start, Failure why it failed.
	Job, PodProblem, Failure string
	// Revision is the backup's; zero where nobody knows. Version is the etcd release
	// that it is from.
	Revision int64
	Version  string
	// Size is that of the database in bytes; zero where nobody knows.
	Size int64
}

// RestoreRecord is what the record says of the EtcdRestore that is carried out, or
// was the last one.
type RestoreRecord struct {
	Name, UID string
	Survivor  bool
	// Epoch is that of the new volumes, FormerEpoch that of the old ones.
	Epoch, FormerEpoch int
	FormerClusterID    etcd.ClusterID
	// LastRevision is the highest one that the former cluster was seen to have.
	LastRevision int64
	// Chosen is the member that was told to survive, or zero.
	Chosen etcd.MemberID
	// Completed: the cluster was Ready again.
	Completed bool
}

// InProgress reports whether a restore is under way.
func (r *RestoreRecord) InProgress() bool { return r != nil && !r.Completed }

// StoppedFor names the EtcdRestore for which no member serves; empty when there is none.
func (w *Observation) StoppedFor() string {
	if r := w.Record.Restore; r.InProgress() && !r.Survivor && !w.Etcd.QuorumReadOK {
		return r.Name
	}
	return ""
}

// Volume is a claim of another epoch than the cluster's.
type Volume struct {
	Claim string
	Epoch int
	// Formed is the cluster that lives or lived on it, or zero.
	Formed etcd.ClusterID
	// Superseded is the epoch that came in its place, by the EtcdRestore of that
	// UID; zero where none did.
	Superseded   int
	SupersededBy string
	// Kept: it is marked until when it is kept. Due: until then and no longer.
	Kept, Due bool
	Deleting  bool
	// Bound: it has a volume, and so may have data.
	Bound bool
}

// Unlabelled are claims with the cluster's names, one of them of a later epoch, and the labels that they lack, as kubectl takes them.
type Unlabelled struct {
	Claims []Volume
	Labels string
}

// BackupSource is the backup that a new cluster begins with, and the Job that brings it.
type BackupSource struct {
	// Location is the backup for people; empty while it is not known.
	Location string
	// Unchecked: whoever can write to the store may have made it.
	Unchecked bool
	// Missing says what is wanted and not there: the backup itself, or a Secret.
	Missing *Problem
	// State is how far the Job of that name is; Trouble is why its pod does not start, Failure
	// why it failed.
	State                    JobState
	Job, PodProblem, Failure string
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

// SkippedRestore says that spec.bootstrap.restore names a backup that was not restored. On volumes with data it never is.
// That is right for a manifest that is applied again, and wrong for a person who wants the backup.
type SkippedRestore struct {
	// SHA256 is that of the backup; empty where no EtcdBackup tells it.
	SHA256 string
}

// ServesOtherData reports whether a volume proves that the data did not come from the backup in spec.bootstrap.restore.
// Only the first members know how a cluster began, and later volumes began with an EtcdRestore.
func (w *Observation) ServesOtherData() bool {
	skipped := w.SkippedRestore
	return skipped != nil && w.Record.Epoch <= 1 && slices.ContainsFunc(w.Members, func(m Member) bool {
		if !m.HasFormedVolume() || m.HasForeignVolume() {
			return false
		}
		a := m.Agent.Volume.Authorization
		return a.Token != "" && (a.Restored == nil || skipped.SHA256 != "" && a.Restored.SHA256 != skipped.SHA256)
	})
}
