package action

import (
	"fmt"

	"github.com/quorate/quorate/internal/operator/plan/list"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// VerifyBackup starts the Job that reads a whole backup before the cluster is stopped to restore it.
type VerifyBackup struct {
	Restore string // name of the EtcdRestore
}

func (a VerifyBackup) describe() Description {
	return Description{Name: "VerifyBackup", Target: "of " + a.Restore, AllowCached: true, Deferrable: true}
}

// BeginRestore records in the status that an EtcdRestore is in progress.
type BeginRestore struct {
	Name, UID string
	// Epoch is the epoch of the volumes that will store the restored data. For a recovery from a survivor, it is the
	// current epoch.
	Epoch int
	// ReturnTo is the earlier epoch whose volumes a recovery from a survivor uses, or zero.
	ReturnTo int
}

func (a BeginRestore) describe() Description {
	if a.ReturnTo != 0 {
		return Description{Name: "BeginRestore", Target: fmt.Sprintf("%s from epoch %d", a.Name, a.ReturnTo)}
	}
	return Description{Name: "BeginRestore", Target: fmt.Sprintf("%s with epoch %d", a.Name, a.Epoch)}
}

// RecordSupersession writes the mark of the restore in progress onto the old volumes, before their pods stop. It is a
// background action, so that a volume that cannot be written does not delay the restore.
type RecordSupersession struct{ Writes []state.ProvenanceWrite }

func (a RecordSupersession) describe() Description {
	members := WrittenMembers(a.Writes)
	return Description{Name: "RecordSupersession", Target: list.Join(members), Members: members, Deferrable: true, Background: true}
}

// LiftSupersession removes the marks of restores that were rolled back. A member that nothing else holds then starts.
type LiftSupersession struct{ Writes []state.ProvenanceWrite }

func (a LiftSupersession) describe() Description {
	members := WrittenMembers(a.Writes)
	return Description{Name: "LiftSupersession", Target: list.Join(members), Members: members, Deferrable: true, Background: true}
}

// RecordUnneededRestores writes onto volumes which EtcdRestores have failed because the cluster had a quorum.
type RecordUnneededRestores struct{ Writes []state.ProvenanceWrite }

func (a RecordUnneededRestores) describe() Description {
	members := WrittenMembers(a.Writes)
	return Description{Name: "RecordUnneededRestores", Target: list.Join(members), Members: members, Deferrable: true, Background: true}
}

// SupersedeVolumes annotates the current PVCs with the epoch that replaces them.
type SupersedeVolumes struct {
	PVCs       []string
	Epoch      int
	RestoreUID string
}

func (a SupersedeVolumes) describe() Description {
	return Description{Name: "SupersedeVolumes", Target: fmt.Sprintf("%s by epoch %d", list.Join(a.PVCs), a.Epoch)}
}

// SwitchEpoch moves the cluster to the volumes of a new epoch, on which it is not formed yet.
type SwitchEpoch struct{ From, To int }

func (a SwitchEpoch) describe() Description {
	return Description{Name: "SwitchEpoch", Target: fmt.Sprintf("from %d to %d", a.From, a.To)}
}

// RecordEpoch records an epoch that the PVCs have and the status lacks.
type RecordEpoch struct{ Epoch int }

func (a RecordEpoch) describe() Description {
	return Description{Name: "RecordEpoch", Target: fmt.Sprint(a.Epoch)}
}

// RollBackRestore returns to the volumes of the epoch To, and removes the restore from the status.
type RollBackRestore struct{ To int }

func (a RollBackRestore) describe() Description {
	return Description{Name: "RollBackRestore", Target: fmt.Sprintf("to epoch %d", a.To)}
}

// CompleteRestore records that the named EtcdRestore is complete, and how long the old volumes are kept.
type CompleteRestore struct{ Name string }

func (a CompleteRestore) describe() Description {
	return Description{Name: "CompleteRestore", Target: a.Name}
}

// DeleteOldVolumes deletes PVCs of other epochs whose retention time has expired.
type DeleteOldVolumes struct {
	PVCs []string
}

func (a DeleteOldVolumes) describe() Description {
	return Description{Name: "DeleteOldVolumes", Target: list.Join(a.PVCs)}
}
