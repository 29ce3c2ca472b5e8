package plan

import (
	"fmt"

	"github.com/quorate/quorate/api/reason"
)

const restoreInPlaceAdvice = "To replace this data with the backup, apply an EtcdRestore " +
	"(https://github.com/quorate/quorate/blob/main/docs/restore.md)."

// reportSkippedRestore asks the user to choose between the existing data on the volumes and the backup.
func reportSkippedRestore(p *planner) *Decision {
	if !p.ServesPreexistingData() {
		return nil
	}
	return blocked(reason.RestoreSkipped, fmt.Sprintf(
		"The backup in spec.bootstrap.restore was not restored, because the PVCs of an earlier cluster with this name still exist. "+
			"The members serve the data of these PVCs. %s You can also keep this data. %s without spec.bootstrap.",
		restoreInPlaceAdvice, reapplyAdvice))
}

// skippedRestoreNote mentions a skipped restore without blocking, because the existing data may come from that same
// backup. It returns "" if no restore was skipped.
func (p *planner) skippedRestoreNote() string {
	if p.SkippedRestore == nil {
		return ""
	}
	return " It serves the data that its PVCs already had: spec.bootstrap.restore applies only to empty volumes. " + restoreInPlaceAdvice
}
