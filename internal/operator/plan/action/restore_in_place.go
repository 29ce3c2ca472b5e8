package action

import (
	"fmt"

	"github.com/quorate/quorate/internal/operator/plan/list"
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
	// Epoch is the epoch of the volumes that will store the restored data.
	Epoch int
}

func (a BeginRestore) describe() Description {
	return Description{Name: "BeginRestore", Target: fmt.Sprintf("%s with epoch %d", a.Name, a.Epoch)}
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
