package plan

import (
	"fmt"
	"strings"

	"github.com/quorate/quorate/internal/etcd"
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
	// Proof is how far the Job is that reads it through beforehand.
	Proof Proof
	// Shortage says which quota leaves no room for new volumes beside those that are kept, as
	// a clause for people; empty where all do.
	Shortage string
}

// Proof is how far a backup was read through before a cluster is stopped for it.
type Proof struct {
	State Sending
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

// Restoration is what the record says of the EtcdRestore that is carried out, or
// was the last one.
type Restoration struct {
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
func (r *Restoration) active() bool { return r != nil && !r.Completed }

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

// BeginRestore records that a restore is carried out from now on.
type BeginRestore struct {
	Name, UID string
	Epoch     int
}

// SupersedeVolumes marks the claims of the present epoch: another one comes in their place.
type SupersedeVolumes struct {
	Claims []string
	Epoch  int
	By     string // UID of the EtcdRestore
}

// SwitchEpoch makes new volumes those of the cluster, which is not formed then.
type SwitchEpoch struct{ From, To int }

// RecordEpoch records the epoch that volumes remember and the object does not.
type RecordEpoch struct{ Epoch int }

// RollBackRestore goes back to the former volumes, and forgets the restore.
type RollBackRestore struct{ To int }

// CompleteRestore records that the cluster is Ready again, and until when its former
// volumes are kept.
type CompleteRestore struct{ Name string }

// VerifyBackup starts the Job that reads a backup through.
type VerifyBackup struct{ Restore string }

// DeleteOldVolumes deletes claims of other epochs whose time has passed.
type DeleteOldVolumes struct{ Claims []string }

func (BeginRestore) action()     {}
func (SupersedeVolumes) action() {}
func (SwitchEpoch) action()      {}
func (RecordEpoch) action()      {}
func (RollBackRestore) action()  {}
func (CompleteRestore) action()  {}
func (VerifyBackup) action()     {}
func (DeleteOldVolumes) action() {}

func (a BeginRestore) String() string {
	return fmt.Sprintf("BeginRestore %s with epoch %d", a.Name, a.Epoch)
}

func (a SupersedeVolumes) String() string {
	return fmt.Sprintf("SupersedeVolumes %s by epoch %d", strings.Join(a.Claims, ", "), a.Epoch)
}
func (a SwitchEpoch) String() string      { return fmt.Sprintf("SwitchEpoch from %d to %d", a.From, a.To) }
func (a RecordEpoch) String() string      { return fmt.Sprintf("RecordEpoch %d", a.Epoch) }
func (a RollBackRestore) String() string  { return fmt.Sprintf("RollBackRestore to epoch %d", a.To) }
func (a CompleteRestore) String() string  { return "CompleteRestore " + a.Name }
func (a VerifyBackup) String() string     { return "VerifyBackup of " + a.Restore }
func (a DeleteOldVolumes) String() string { return "DeleteOldVolumes " + strings.Join(a.Claims, ", ") }
