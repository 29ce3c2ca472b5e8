package plan

import (
	"github.com/quorate/quorate/internal/lib/etcd"
)

// Request is an EtcdRestore that is carried out, or wants to be.
type Request struct {
	Name, UID string
	// Survivor: the data is that of a member; otherwise that of Origin.
	Survivor bool
	// Lost are the members that a person declares lost, for a survivor.
	Lost []etcd.MemberID
	// Instead names a later EtcdRestore from a backup: it takes the place of one from a
	// survivor where nobody can survive. Empty for none.
	Instead string
	// Origin is the backup, and how far the Job is that brings it.
	Origin Origin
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
	Job, Trouble, Failure string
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

// active reports whether a restore is under way.
func (r *RestoreRecord) active() bool { return r != nil && !r.Completed }

// StoppedFor names the EtcdRestore for which no member serves; empty when there is none.
func (w *Observation) StoppedFor() string {
	if r := w.Record.Restore; r.active() && !r.Survivor && !w.Etcd.Reached {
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
