package plan

import (
	"fmt"

	"github.com/quorate/quorate/api/reason"
)

const restoreInPlaceAdvice = "To replace this data with the backup, apply an EtcdRestore (docs/restore.md)."

// reportSkippedRestore lets a person choose between the data on the volumes and the backup.
func reportSkippedRestore(w *planner) *Decision {
	if !w.ServesOtherData() {
		return nil
	}
	return blocked(reason.RestoreSkipped, fmt.Sprintf("The backup in spec.bootstrap.restore was not restored, because the PVCs of an earlier cluster with this name still exist. The members serve the data of these PVCs. %s You can also keep this data. %s without spec.bootstrap.", restoreInPlaceAdvice, applyAgain))
}

// skippedRestoreNote is for data that may have begun with that very backup; empty where no restore was skipped.
func (w *planner) skippedRestoreNote() string {
	if w.SkippedRestore == nil {
		return ""
	}
	return " It serves the data that its PVCs already had: spec.bootstrap.restore applies only to empty volumes. " + restoreInPlaceAdvice
}
