package plan

import (
	"fmt"
	"strings"
)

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
