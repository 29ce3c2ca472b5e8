package plan

import (
	"fmt"
	"slices"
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
		if !m.holdsFormedCluster() || m.hasForeignVolume() {
			return false
		}
		a := m.Agent.Volume.Authorization
		return a.Token != "" && (a.Restored == nil || skipped.SHA256 != "" && a.Restored.SHA256 != skipped.SHA256)
	})
}

const restoreInPlaceAdvice = "To replace this data with the backup, apply an EtcdRestore (docs/restore.md)."

// skippedRestore lets a person choose between the data on the volumes and the backup.
func skippedRestore(w *world) *Decision {
	if !w.ServesOtherData() {
		return nil
	}
	return blocked(ReasonRestoreSkipped, fmt.Sprintf("The backup in spec.bootstrap.restore was not restored, because the PVCs of an earlier cluster with this name still exist. The members serve the data of these PVCs. %s You can also keep this data. %s without spec.bootstrap.", restoreInPlaceAdvice, applyAgain))
}

// skippedRestoreNote is for data that may have begun with that very backup; empty where no restore was skipped.
func (w *world) skippedRestoreNote() string {
	if w.SkippedRestore == nil {
		return ""
	}
	return " It serves the data that its PVCs already had: spec.bootstrap.restore applies only to empty volumes. " + restoreInPlaceAdvice
}
